#pragma once

#include <cstdint>
#include <string>

#include "batches/jobs/database.h"
#include "batches/jobs/stored_files.h"

namespace murmur::jobs {

/// Remembers the place of a row that is about to be deleted. A client that deletes what it lists
/// asks for the page after such a row.
void keep_place(Database& database, const std::string& table, const std::string& id);
/// Returns the key of the row after which a page begins; 0 if the owner has and had no such row.
[[nodiscard]] std::int64_t place_of(Database& database, const std::string& table,
                                    const std::string& owner, const std::string& id);

/// Returns the end of a query for a page, from "AND" on. It takes the place_of() Page::after as ?1,
/// and gives one row more than the page holds.
[[nodiscard]] std::string page_clause(const Page& page);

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
