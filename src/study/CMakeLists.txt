murmur_module(study
  DEPENDS base version files wire moa sim openai eval engine net daemon cli
  LIBRARIES Boost::headers Boost::json Threads::Threads)
