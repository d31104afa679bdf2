murmur_module(node DEPENDS base prompt language wire gossip membership queueing answers)
