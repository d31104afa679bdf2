#pragma once

#include <string>
#include <vector>

#include "base/result.h"
#include "cli/ask/ask_node.h"
#include "cli/ask/attached_file.h"

namespace murmur::cli {

/// Sends the files without an id to a node, and sets their ids. Removes optional ones that cannot
/// be read, and says so on `notes`. Fails for any other such file, and if none is left. Returns a
/// line about each file that it sent.
[[nodiscard]] Result<std::vector<std::string>, AskFailure> upload_files(
    AskPlace place, const NodeAddress& node, std::vector<AttachedFile>& files, Output& notes);

/// Asks like ask_node(), but uploads the question's files first, and once more if the node has
/// dropped one. Asks for the sources apart from the answer. The question
/// waits for a model that is on its way.
[[nodiscard]] Result<Answer, AskFailure> ask_with_files(AskPlace place, const NodeAddress& node,
                                                        Question& question, AnswerView& view,
                                                        Output& notes);

/// Writes "(skipped ...)" for each of these sentences.
void note_skipped(const std::vector<std::string>& skipped, Output& notes);

}  // namespace murmur::cli
