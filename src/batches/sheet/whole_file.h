#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "batches/sheet/reader.h"
#include "batches/sheet/results.h"

// For tests and the fuzzer, whose files are small.
namespace murmur::sheet {

struct WholeFile {
  std::vector<Record> records;  ///< only requests and bad ones
  std::string results;
  std::optional<Problem> failure;
};

/// Reads the pieces of a file, and writes its results with the answer for each record.
[[nodiscard]] inline WholeFile read_pieces(const Task& task,
                                           const std::vector<std::string_view>& pieces,
                                           const std::function<Answer(const Record&)>& answer_to) {
  WholeFile file;
  Reader reader(task);
  const auto take_records = [&] {
    while (std::optional<Record> record = reader.next()) {
      file.results += result_text(reader, *record, answer_to(*record));
      if (record->kind == Record::Kind::Request || record->kind == Record::Kind::Bad) {
        file.records.push_back(*record);
      }
    }
  };
  for (const std::string_view piece : pieces) {
    reader.add(piece);
    take_records();
  }
  reader.finish();
  take_records();
  file.failure = reader.failure();
  return file;
}

}  // namespace murmur::sheet
