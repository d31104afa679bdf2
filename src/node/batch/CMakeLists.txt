murmur_module(batch DEPENDS base document answers)
