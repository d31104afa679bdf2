#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <functional>
#include <memory>

#include "answers/language/document.h"
#include "daemon/indexing/chores.h"
#include "server/http/document_service.h"

namespace murmur::daemon {

/// Does the work of http::DocumentService::recognise(). This device makes a picture of each page,
/// and each device with Tesseract takes the next one when it is free. `chores` must outlive the
/// result. A document in which a page went wrong is still Document::scanned; the next call tries
/// that page first, and gives the same document if nothing has changed.
[[nodiscard]] std::unique_ptr<http::DocumentService::Pending> start_recognition(
    const boost::asio::any_io_executor& executor, Chores& chores, document::DocumentPtr document,
    bool may_share, http::DocumentService::OnPage on_page,
    std::function<void(Result<document::Document>)> done);

}  // namespace murmur::daemon
