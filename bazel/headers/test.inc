// What tests include.
#include <gtest/gtest.h>
