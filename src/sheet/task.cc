#include "sheet/task.h"
