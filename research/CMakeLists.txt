add_executable(sim_benchmark sim_benchmark.cc)
target_link_libraries(sim_benchmark PRIVATE murmur_flags murmur_sim benchmark::benchmark_main)

add_executable(gossip_experiments gossip_experiments.cc)
target_link_libraries(gossip_experiments PRIVATE murmur_flags murmur_sim)

if(MURMUR_TESTS)  # the packets are the tests'
  add_executable(gossip_benchmark gossip_benchmark.cc)
  target_link_libraries(gossip_benchmark PRIVATE murmur_flags gossip_packets
    benchmark::benchmark_main)
endif()
