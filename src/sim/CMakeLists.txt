murmur_module(sim DEPENDS base prompt wire gossip membership queueing moa batch node
  TEST_LABELS sim)
