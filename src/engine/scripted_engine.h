#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <memory>

#include "answers/prompt/prompt_template.h"
#include "engine/engine.h"
#include "engine/script.h"

namespace murmur::engine {

/// An engine that plays a script instead of running a model, for tests and for trying a cluster
/// without models. A token is a word with the white space before it. A prompt that matches no rule
/// fails with a message. Of plain requests it supports chat completions; the others end with status
/// 501.
class ScriptedEngine final : public Engine {
 public:
  /// `sink` is not called after the destructor.
  ScriptedEngine(boost::asio::any_io_executor executor, Script script, EngineSink& sink,
                 prompt::PromptTemplates templates = {});
  ~ScriptedEngine() override;

  /// Starts the engine; on_engine_ready() follows.
  void launch();
  [[nodiscard]] EngineInfo info() const;

  void start(JobId job, std::shared_ptr<const prompt::Generation> generation) override;
  void cancel(JobId job) override;
  /// Returns status 501: a script has no tokenizer and no properties.
  void query(Query query, OnReply on_reply) override;

 private:
  class Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace murmur::engine
