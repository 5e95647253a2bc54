# SPDX-License-Identifier: BSD-3-Clause
cmake_minimum_required(VERSION 4.4)
project(ledger LANGUAGES C)

set(CMAKE_C_STANDARD 23)
set(CMAKE_C_STANDARD_REQUIRED ON)

find_package(PkgConfig REQUIRED)
pkg_check_modules(LIBRARIES REQUIRED IMPORTED_TARGET libcorosync_replica libsam sqlite3>=3.37)

add_executable(ledger server.c database.c)
target_link_libraries(ledger PRIVATE PkgConfig::LIBRARIES)
add_executable(ledger-ask ask.c)

install(TARGETS ledger ledger-ask)
