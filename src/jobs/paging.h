#pragma once

#include <string>

#include "jobs/database.h"
#include "jobs/stored_files.h"

namespace murmur::jobs {

/// Returns the end of a query for a page of `table`, from "AND" on. It takes Page::after as ?1 and
/// the owner as ?2, and gives one row more than the page holds.
[[nodiscard]] inline std::string page_clause(const std::string& table, const Page& page) {
  return std::string(" AND (?1 = '' OR key ") + (page.is_oldest_first ? ">" : "<") +
         " (SELECT key FROM " + table + " WHERE id = ?1 AND owner = ?2)) ORDER BY key " +
         (page.is_oldest_first ? "ASC" : "DESC") + " LIMIT " + std::to_string(page.limit + 1);
}

/// Collects the rows of such a query; `read` makes a record of the current one.
template <class Record, class Read>
[[nodiscard]] Listed<Record> read_page(Rows rows, const Page& page, Read read) {
  Listed<Record> listed;
  while (!listed.has_more && rows.next()) {
    listed.has_more = listed.records.size() == page.limit;
    if (!listed.has_more) { listed.records.push_back(read(rows)); }
  }
  return listed;
}

}  // namespace murmur::jobs
