#pragma once

#include <memory>
#include <string>
#include <vector>

#include "answers/reading/inquiry.h"
#include "answers/run/machine.h"

namespace murmur::moa {

// The ways to read documents, as machines that can hand a run over to each other.

/// Returns the first machine of a run with Plan::documents.
[[nodiscard]] std::unique_ptr<Machine> read_documents();

/// Finds the kind of the request and goes on with its way. With `reads_all` that is never a
/// look-up, and even a short document is shared among the members.
[[nodiscard]] std::unique_ptr<Machine> choose_way(bool reads_all);

/// Returns the way for a request that no calculation serves, given whether all text `fits`.
[[nodiscard]] std::unique_ptr<Machine> way_without_table(const InquiryPtr& inquiry, bool fits);

/// Plays an ordinary turn: the leader gets all text if it `is_whole`, or else what a search finds.
/// `inquiry` is null at a run's start.
[[nodiscard]] std::unique_ptr<Machine> converse(InquiryPtr inquiry, bool is_whole);

/// Returns a machine that refuses, if tables make the text too long to be read word by word; or
/// null.
[[nodiscard]] std::unique_ptr<Machine> refusal_to_read(const Inquiry& inquiry);

/// Returns whether readers should look for a Fact, a List or a Summary.
[[nodiscard]] Request request_to_readers(const Inquiry& inquiry);

/// Has these readers read everything, or else all members that can. They write notes for a Fact or
/// a Summary, or items for a List.
[[nodiscard]] std::unique_ptr<Machine> read_all(InquiryPtr inquiry, Request request,
                                                std::vector<Member> readers = {});

/// Has code count Mentions or Words.
[[nodiscard]] std::unique_ptr<Machine> count(InquiryPtr inquiry, Request request);

/// Has the members translate, correct or rewrite all text, piece by piece.
[[nodiscard]] std::unique_ptr<Machine> rewrite(InquiryPtr inquiry, bool translates);

}  // namespace murmur::moa
