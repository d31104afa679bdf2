murmur_module(sim DEPENDS base intervals prompt wire gossip membership queueing answers batch node
  TEST_LABELS sim)
