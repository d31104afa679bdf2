murmur_module(sim DEPENDS base prompt wire gossip membership queueing answers batch node
  TEST_LABELS sim)
if(TEST sim)
  murmur_test_timeout(300 sim)  # it takes 90 s on an idle 2 GHz core
endif()
