murmur_module(node DEPENDS base prompt text wire gossip membership queueing answers)
