"""The devices, faults and reports with which a split model is measured."""
