#include "batches/jobs/paging.h"

#include <algorithm>
#include <cstddef>

#include "batches/jobs/owners.h"

namespace murmur::jobs {

void keep_place(Database& database, const std::string& table, const std::string& id) {
  constexpr std::size_t kPlacesMax = 20'000;  // two of the largest pages
  Rows row = database.query("SELECT owner, key FROM " + table + " WHERE id = ?", id);
  if (!row.next()) { return; }
  auto& places = database.deleted_rows();
  if (places.size() == kPlacesMax) { places.pop_front(); }
  places.push_back({id, row.text(0), row.number(1)});
}

std::int64_t place_of(Database& database, const std::string& table, const std::string& owner,
                      const std::string& id) {
  if (id.empty()) { return 0; }
  const std::int64_t key = database.number(
      "SELECT key FROM " + table + " WHERE id = ?1 AND " + within_reach(), id, owner);
  if (key != 0) { return key; }
  const auto& places = database.deleted_rows();
  const auto kept = std::ranges::find(places, id, &Database::DeletedRow::id);
  if (kept == places.end()) { return 0; }
  return kept->owner == owner || (owner.empty() && kept->owner == kGuests) ? kept->key : 0;
}

std::string page_clause(const Page& page) {
  const std::string is_behind = page.is_oldest_first ? "key > ?1" : "key < ?1";
  return " AND " + (page.after.empty() ? "?1 = 0" : "?1 > 0 AND " + is_behind) + " ORDER BY key " +
         (page.is_oldest_first ? "ASC" : "DESC") + " LIMIT " + std::to_string(page.limit + 1);
}

}  // namespace murmur::jobs
