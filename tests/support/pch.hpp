// Precompiled for every test (cmake/module.cmake).
#pragma once

#include "config/pch.hpp"

#include <doctest/doctest.h>
