murmur_module(node DEPENDS base prompt document wire gossip membership queueing answers)
