#include "server/attachments/library.h"

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <chrono>
#include <utility>

#include "answers/language/vectors.h"
#include "api/json/json_members.h"
#include "api/ollama/ollama.h"
#include "base/text.h"
#include "server/attachments/file_loader.h"
#include "server/chat/engine_routes.h"
#include "server/jobs/job_call.h"

namespace murmur::http {
namespace {

constexpr std::size_t kLibraryNameBytesMax = 80;
constexpr std::size_t kLibraryPathBytesMax = 512;
constexpr std::size_t kOpenedLibrariesMax = 2;
/// So much text is read from the store at once.
constexpr std::size_t kLibraryStepBytes = 2U << 20U;

/// A row of the store.
struct StoredText {
  std::string file;
  std::string stamp;
  std::int64_t changed_at = 0;
  std::string layout;
  std::string text;
  std::string embedder;
  std::string vectors;
  document::DocumentPtr document = nullptr;
};

/// Calls `visit` with the name and the list of each kind of place in a source.
void each_list(auto& source, const auto& visit) {
  visit("pages", source.pages);
  visit("headings", source.headings);
  visit("levels", source.levels);
  visit("tables", source.tables);
  visit("rows", source.rows);
  visit("unsure", source.unsure);
  visit("hidden", source.hidden);
}

/// Calls `visit` with each number of such a place.
void each_number(auto& place, const auto& visit) {
  if constexpr (requires { place.separator; }) {
    each_number(place.header, visit);
    each_number(place.rows, visit);
    visit(place.separator);
  } else if constexpr (requires { place.begin; }) {
    visit(place.begin);
    visit(place.end);
  } else {
    visit(place);
  }
}

/// Returns all of a source but its text. Each list has the numbers of its places in a row.
std::string layout_json(const document::Source& source) {
  openai::JsonWriter out;
  out.begin_object().member("values", source.values).member("has_lines", source.has_lines);
  each_list(source, [&](const char* name, const auto& places) {
    out.key(name).begin_array();
    for (const auto& place : places) {
      each_number(place, [&](std::uint32_t number) { out.value(number); });
    }
    out.end_array();
  });
  out.key("gaps").begin_array();
  for (const Sentence& gap : source.gaps) { openai::write_sentence(out, gap); }
  return out.end_array().end_object().take();
}

document::Source stored_source(std::string text, std::string_view layout) {
  openai::JsonReader json(layout, {.values = layout.size()});
  document::Source source{.text = std::move(text),
                          .has_lines = json.root()["has_lines"].boolean().value_or(true)};
  each_list(source, [&](const char* name, auto& places) {
    const std::vector<openai::Field> numbers = json.root()[name].items(layout.size());
    for (auto next = numbers.begin(); next != numbers.end();) {
      each_number(places.emplace_back(), [&]<class Number>(Number& number) {
        if (next != numbers.end()) {
          number = static_cast<Number>(
              (next++)
                  ->whole_number(0, std::max<std::size_t>(source.text.size(), UINT8_MAX))
                  .value_or(0));
        }
      });
    }
  });
  source.values = json.root()["values"].text().value_or("");
  for (const openai::Field& gap : json.root()["gaps"].items(layout.size())) {
    source.gaps.push_back(openai::read_sentence(gap));
  }
  return source;
}

asio::awaitable<std::vector<StoredText>> with_documents(std::vector<StoredText> rows) {
  for (StoredText& row : rows) {
    document::Document document = document::index(stored_source(std::move(row.text), row.layout));
    document.vectors = std::make_shared<document::Vectors>();
    if (!document.passages.empty() && row.vectors.size() % document.passages.size() == 0) {
      *document.vectors = {.model = std::move(row.embedder), .values = std::move(row.vectors)};
    }
    row.document = std::make_shared<const document::Document>(std::move(document));
  }
  co_return rows;
}

Response library_error(unsigned status, Sentence message, std::string code) {
  return error_response(
      {.status = status, .message = std::move(message), .param = "name", .code = std::move(code)});
}

Response no_such_library(const std::string& name) {
  return library_error(404, say("library_unknown", printable(name)), "library_not_found");
}

Response listed_libraries(jobs::Database& database, const std::string& owner) {
  openai::JsonWriter out;
  out.begin_object().key("data").begin_array();
  for (jobs::Rows rows =
           database.query("SELECT name, count(*), sum(tokens), max(changed_at), sum(embedder <> "
                          "''), max(coalesce(is_local, 0)) FROM library LEFT JOIN library_origin "
                          "USING (owner, name) WHERE owner = ? GROUP BY name ORDER BY name",
                          owner);
       rows.next();) {
    out.begin_object()
        .member("id", std::string(openai::kLibraryPrefix) + rows.text(0))
        .member("name", rows.text(0));
    out.member("files", rows.number(1))
        .member("tokens", rows.number(2))
        .member("changed_at", rows.number(3));
    out.member("files_with_vectors", rows.number(4)).member("local", rows.number(5) != 0);
    out.end_object();
  }
  return {.body = out.end_array().end_object().take()};
}

/// Notes a library's folder, unless that is empty. Once it is local, it stays so.
void note_origin(jobs::Database& database, const std::string& owner, const std::string& name,
                 const std::string& folder, bool is_local) {
  database.run(
      "INSERT INTO library_origin VALUES (?, ?, ?, ?) ON CONFLICT DO UPDATE SET folder = "
      "iif(excluded.folder = '', folder, excluded.folder), is_local = is_local OR "
      "excluded.is_local",
      owner, name, folder, std::int64_t{is_local ? 1 : 0});
}

asio::awaitable<Result<bool, Response>> is_local_library(std::string owner, std::string name,
                                                         Connection& connection) {
  auto read = [owner, name](jobs::Database& database) {
    return database
        .query("SELECT 1 FROM library_origin WHERE owner = ? AND name = ? AND is_local", owner,
               name)
        .next();
  };
  co_return co_await ask_store<bool>(connection, jobs::Access::Read, std::move(read));
}

Response listed_files(jobs::Database& database, const std::string& owner, const std::string& name) {
  openai::JsonWriter out;
  out.begin_object();
  for (jobs::Rows rows = database.query(
           "SELECT folder, is_local FROM library_origin WHERE owner = ? AND name = ?", owner, name);
       rows.next();) {
    out.member("folder", rows.text(0)).member("local", rows.number(1) != 0);
  }
  out.key("data").begin_array();
  // A workbook that was stored without the values of its cells is to be sent again.
  for (jobs::Rows rows = database.query(
           "SELECT file, iif((file LIKE '%.xls_' OR file LIKE '%.ods') AND layout NOT LIKE "
           "'{_values%', '', stamp) FROM library WHERE owner = ? AND name = ? ORDER BY file",
           owner, name);
       rows.next();) {
    out.begin_object().member("file", rows.text(0)).member("stamp", rows.text(1)).end_object();
  }
  return {.body = out.end_array().end_object().take()};
}

/// Reads a file, and recognises its scans. The error is for the client, which may be gone.
asio::awaitable<Result<document::DocumentPtr>> read_for_library(DocumentService::File file,
                                                                bool may_share,
                                                                Connection& connection) {
  DocumentService& service = *connection.context().documents;
  const std::string name = file.name;
  // The library alone holds it, under an id that no client can name.
  const std::string owner = file.owner;
  const std::string id = file.stored_id = jobs::new_id("held-");
  std::optional<Result<document::DocumentPtr>> read;
  const std::function<void(Result<document::DocumentPtr>)> take =
      [&read, wake = connection.waker()](Result<document::DocumentPtr> result) {
        read = std::move(result);
        wake();
      };
  std::unique_ptr<DocumentService::Pending> pending;
  pending = service.add(std::move(file), [&](const Result<DocumentService::Stored>& stored) {
    service.forget(owner, id);
    if (!stored) { return take(stored.error()); }
    if (!stored->document->scanned) { return take(stored->document); }
    pending = service.recognise(
        stored->document, may_share, nullptr, [&](const Result<document::DocumentPtr>& result) {
          take(result
                   ? result
                   : Error{say("file_refused", name, result.error().message), result.error().kind});
        });
  });
  while (!read) {
    const bool is_there = co_await connection.wait(Clock::now() + DocumentService::kAddTimeMax);
    if (!is_there) { co_return Error{"the client has gone", Error::Kind::Busy}; }
  }
  co_return *std::move(read);
}

std::string day_of(std::int64_t unix_seconds) {
  const std::string time = openai::ollama_time(unix_seconds);
  return time.substr(0, time.find('T'));
}

}  // namespace

bool Libraries::takes(const Request& request) const { return request.path == kLibraryPath; }

asio::awaitable<bool> Libraries::answer(Request request, Connection& connection) {
  const std::string name = query_value(request.query, "name");
  const std::string file = query_value(request.query, "file");
  const std::string folder = printable(query_value(request.query, "folder"));
  const bool is_local = query_value(request.query, "local") == "true";
  const auto is_fit = [](const std::string& text, std::size_t most) {
    return text.size() <= most && printable(text) == text;
  };
  const bool lists = request.method == "GET" || request.method == "HEAD";
  bool turns_private = request.method == "POST" && is_local;
  if (turns_private) {
    const auto was_local = co_await is_local_library(request.owner, name, connection);
    turns_private = was_local && !*was_local;
  }
  Response response;
  if (!is_fit(name, kLibraryNameBytesMax) || !is_fit(file, kLibraryPathBytesMax) ||
      (!lists && name.empty()) ||
      (request.method == "POST" && file.empty() && folder.empty() && !is_local)) {
    response = library_error(400, say("library_name_invalid"), "invalid_value");
  } else if (lists) {
    auto list = [owner = request.owner, name](jobs::Database& database) {
      return name.empty() ? listed_libraries(database, owner) : listed_files(database, owner, name);
    };
    response = co_await response_of_store(connection, jobs::Access::Read, std::move(list));
  } else if (request.method == "POST" && file.empty()) {
    auto note = [owner = request.owner, name, folder, is_local](jobs::Database& database) {
      note_origin(database, owner, name, folder, is_local);
      return Response{.body = "{}"};
    };
    if (is_local) { stop_sharing(request.owner, name, *connection.context().documents); }
    response = co_await response_of_store(connection, jobs::Access::Add, std::move(note));
  } else if (request.method == "POST") {
    response = co_await put(std::move(request), connection);
  } else if (request.method == "DELETE") {
    response = co_await remove(request.owner, name, file, connection);
  } else {
    response = library_error(405, std::string(kLibraryPath) + " takes GET, POST and DELETE only",
                             "method_not_allowed");
    response.allow = "GET, HEAD, POST, DELETE";
  }
  if (turns_private && response.status == 200) {  // members may have read it
    response.erases = EraseOrder{{prompt::source_of(std::string(openai::kLibraryPrefix) + name)}};
  }
  co_return co_await connection.respond(std::move(response));
}

void Libraries::stop_sharing(const std::string& owner, const std::string& name,
                             DocumentService& service) const {
  for (const OpenedPtr& opened : opened_) {
    if (opened->owner != owner || opened->name != name) { continue; }
    std::vector<document::Named> files;
    for (const auto& [path, document] : opened->files) { files.push_back({path, document}); }
    (void)service.compare(std::move(files), "", false, nullptr);
  }
}

void Libraries::hold(Opened& library, const std::string& file, const std::string& stamp,
                     document::DocumentPtr document) {
  // They are made again if this fails.
  document->vectors->on_complete = [this, owner = library.owner, name = library.name, file, stamp,
                                    tokens = document->tokens](const document::Vectors& vectors) {
    auto keep = [=, model = vectors.model, values = vectors.values](jobs::Database& database) {
      database.run(
          "UPDATE library SET embedder = ?, vectors = CAST(? AS BLOB) WHERE owner = ? AND name = ? "
          "AND file = ? AND stamp = ? AND tokens = ?",
          model, values, owner, name, file, stamp, tokens);
    };
    jobs_.store().run(jobs::Access::Continue, std::move(keep), [](const auto&) {});
  };
  library.files[file] = std::move(document);
}

asio::awaitable<Result<Libraries::OpenedPtr, Response>> Libraries::open(std::string owner,
                                                                        std::string name,
                                                                        Connection& connection) {
  const auto known = std::ranges::find_if(
      opened_, [&](const OpenedPtr& it) { return it->owner == owner && it->name == name; });
  const OpenedPtr library =
      known != opened_.end() ? *known : std::make_shared<Opened>(Opened{owner, name});
  opened_.remove(library);
  opened_.push_front(library);
  while (!library->is_complete) {
    auto read = [owner, name, after = library->files.empty() ? "" : library->files.rbegin()->first](
                    jobs::Database& database) {
      std::vector<StoredText> texts;
      std::size_t bytes = 0;
      jobs::Rows rows = database.query(
          "SELECT file, stamp, changed_at, layout, checked(text, crc), embedder, vectors FROM "
          "library WHERE "
          "owner = ? AND name = ? AND file > ? ORDER BY file",
          owner, name, after);
      while (bytes < kLibraryStepBytes && rows.next()) {
        texts.push_back({rows.text(0), rows.text(1), rows.number(2), rows.text(3), rows.text(4),
                         rows.text(5), rows.text(6)});
        bytes += texts.back().text.size();
      }
      return texts;
    };
    auto texts = co_await ask_store<std::vector<StoredText>>(connection, jobs::Access::Read,
                                                             std::move(read));
    if (!texts) { co_return texts.error(); }
    auto work = with_documents(*std::move(texts));
    const std::vector<StoredText> rows =
        co_await asio::co_spawn(connection.context().worker, std::move(work), asio::use_awaitable);
    if (library->is_complete) { break; }  // another request was faster
    for (const StoredText& row : rows) {
      if (!library->files.contains(row.file)) { hold(*library, row.file, row.stamp, row.document); }
      library->changed_at = std::max(library->changed_at, row.changed_at);
    }
    library->is_complete = rows.empty();
  }
  // A name that was mistyped must not push a library out.
  if (!library->files.empty()) { opened_.resize(std::min(opened_.size(), kOpenedLibrariesMax)); }
  if (opened_.size() > 2 * kOpenedLibrariesMax) {
    opened_.remove_if([&](const OpenedPtr& it) { return it != library && it->files.empty(); });
  }
  co_return library;
}

asio::awaitable<Response> Libraries::put(Request request, Connection& connection) {
  const std::string name = query_value(request.query, "name");
  const std::string file = query_value(request.query, "file");
  const std::string stamp =
      printable(query_value(request.query, "stamp").substr(0, kLibraryNameBytesMax));
  FileMemory memory(connection.context());
  if (auto busy = memory.take(request)) { co_return *std::move(busy); }
  const auto is_local = co_await is_local_library(request.owner, name, connection);
  if (!is_local) { co_return is_local.error(); }
  const bool may_share = !*is_local && query_value(request.query, "local") != "true";
  if (!*is_local && !may_share) {
    stop_sharing(request.owner, name, *connection.context().documents);
  }
  DocumentService::File given{request.owner, file, "", std::move(request.body)};
  const auto read = co_await read_for_library(std::move(given), may_share, connection);
  if (!read) { co_return retry_if_busy(error_response(to_api_error(read.error()))); }
  const auto library = co_await open(request.owner, name, connection);
  if (!library) { co_return library.error(); }
  document::Document kept = **read;
  // Its next update tries the pages again that went wrong.
  const std::string kept_stamp = std::exchange(kept.scanned, nullptr) ? "" : stamp;
  const auto document = std::make_shared<const document::Document>(std::move(kept));
  std::uint64_t tokens = document->tokens;
  for (const auto& [other, its] : (*library)->files) { tokens += other == file ? 0 : its->tokens; }
  if (tokens > kTokensMax ||
      ((*library)->files.size() >= kFilesMax && !(*library)->files.contains(file))) {
    co_return library_error(413, say("library_too_large", name, kFilesMax, kTokensMax),
                            "library_too_large");
  }
  const std::int64_t now = unix_time_s();
  auto store = [owner = request.owner, name, file, kept_stamp, now, may_share,
                document](jobs::Database& database) {
    if (!may_share) { note_origin(database, owner, name, "", true); }
    if (database.run("DELETE FROM library WHERE owner = ? AND name = ? AND file = ?", owner, name,
                     file) > 0) {
      database.note_erasure();
    }
    database.run(
        "INSERT INTO library (owner, name, file, stamp, changed_at, tokens, layout, text, crc) "
        "VALUES "
        "(?, ?, ?, ?, ?, ?, ?, ?, crc(?8))",
        owner, name, file, kept_stamp, now, document->tokens, layout_json(document->source),
        document->source.text);
    openai::JsonWriter out;
    openai::MemberWriter{out.begin_object().member("file", file)}("notes", document->source.gaps);
    return Response{.body = out.end_object().take()};
  };
  std::function<void()> on_stored = [this, &service = *connection.context().documents,
                                     owner = request.owner, name, file, kept_stamp, now, document,
                                     may_share] {
    for (const OpenedPtr& opened : opened_) {
      if (opened->owner != owner || opened->name != name || !opened->is_complete) { continue; }
      hold(*opened, file, kept_stamp, document);
      opened->changed_at = now;
      (void)service.compare({{file, document}}, "", may_share, nullptr);
    }
  };
  co_return co_await response_of_store(connection, jobs::Access::Add, std::move(store),
                                       std::move(on_stored));
}

asio::awaitable<Response> Libraries::remove(std::string owner, std::string name, std::string file,
                                            Connection& connection) {
  auto erase = [owner, name, file](jobs::Database& database) {
    if (file.empty()) {
      database.run("DELETE FROM library_origin WHERE owner = ? AND name = ?", owner, name);
    }
    if (database.run("DELETE FROM library WHERE owner = ? AND name = ? AND ? IN ('', file)", owner,
                     name, file) == 0) {
      return no_such_library(name + (file.empty() ? "" : "/" + file));
    }
    database.note_erasure();
    return deleted_response("library", std::string(openai::kLibraryPrefix) + name);
  };
  std::function<void()> on_stored = [this, owner, name, file] {
    opened_.remove_if([&](const OpenedPtr& it) {
      if (it->owner != owner || it->name != name) { return false; }
      it->files.erase(file);
      return file.empty() || !it->is_complete;
    });
  };
  co_return co_await response_of_store(connection, jobs::Access::Change, std::move(erase),
                                       std::move(on_stored));
}

asio::awaitable<std::optional<Response>> Libraries::open_named(
    std::vector<openai::AttachedFile>& files, const Request& request, Connection& connection) {
  for (openai::AttachedFile& file : files) {
    if (!file.id.starts_with(openai::kLibraryPrefix)) { continue; }
    const std::string name = file.id.substr(openai::kLibraryPrefix.size());
    const auto is_local = co_await is_local_library(request.owner, name, connection);
    if (!is_local) { co_return is_local.error(); }
    file.stays_here = *is_local;
    const auto library = co_await open(request.owner, name, connection);
    if (!library) { co_return library.error(); }
    std::vector<document::Named> documents;
    for (const auto& [path, document] : (*library)->files) {
      if (!document->passages.empty()) { documents.push_back({path, document}); }
    }
    if (documents.empty()) {
      co_return error_response({.status = 404,
                                .message = say("library_unknown", printable(name)),
                                .param = file.param,
                                .code = "library_not_found"},
                               error_format(request.path));
    }
    file.note = say("library_used", name, documents.size(), day_of((*library)->changed_at));
    file.library = std::make_shared<const std::vector<document::Named>>(std::move(documents));
  }
  co_return std::nullopt;
}

}  // namespace murmur::http
