// Precompiled for every target of actors/ (and for nothing else).
#pragma once

#include "config/pch.hpp" // first: it says which templates are compiled elsewhere

#include "actors/kernel/actor.hpp"
#include "actors/kernel/inspect.hpp"
#include "actors/kernel/pool.hpp"

#include <caf/all.hpp>
