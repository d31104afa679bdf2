# Everything from outside, in one place. Debian 12 packages, except llama.cpp (cmake/llama_cpp.cmake).

find_package(Threads REQUIRED)
find_package(Boost 1.81 REQUIRED COMPONENTS json url)
find_package(CLI11 REQUIRED)
find_package(spdlog REQUIRED)
find_package(OpenSSL 3.0 REQUIRED COMPONENTS Crypto SSL)
find_package(CURL 7.88 REQUIRED)
find_package(tomlplusplus 3.3 REQUIRED)
find_package(ICU REQUIRED COMPONENTS i18n uc)
find_package(ZLIB REQUIRED)
find_package(LibXml2 2.9 REQUIRED)
find_package(SQLite3 3.37 REQUIRED)

# libedit has no CMake package, and pkg-config is one more thing to have.
find_path(LIBEDIT_INCLUDE_DIR histedit.h REQUIRED)
find_library(LIBEDIT_LIBRARY edit REQUIRED)
add_library(libedit INTERFACE)
target_include_directories(libedit SYSTEM INTERFACE ${LIBEDIT_INCLUDE_DIR})
target_link_libraries(libedit INTERFACE ${LIBEDIT_LIBRARY})

# Debian's utf8proc has none either.
find_path(UTF8PROC_INCLUDE_DIR utf8proc.h REQUIRED)
find_library(UTF8PROC_LIBRARY utf8proc REQUIRED)
add_library(utf8proc INTERFACE)
target_include_directories(utf8proc SYSTEM INTERFACE ${UTF8PROC_INCLUDE_DIR})
target_link_libraries(utf8proc INTERFACE ${UTF8PROC_LIBRARY})

# libzip's CMake package requires its command-line tools, and uchardet and Gumbo have none.
find_path(LIBZIP_INCLUDE_DIR zip.h REQUIRED)
find_library(LIBZIP_LIBRARY zip REQUIRED)
add_library(libzip INTERFACE)
target_include_directories(libzip SYSTEM INTERFACE ${LIBZIP_INCLUDE_DIR})
target_link_libraries(libzip INTERFACE ${LIBZIP_LIBRARY})

find_path(UCHARDET_INCLUDE_DIR uchardet/uchardet.h REQUIRED)
find_library(UCHARDET_LIBRARY uchardet REQUIRED)
add_library(uchardet INTERFACE)
target_include_directories(uchardet SYSTEM INTERFACE ${UCHARDET_INCLUDE_DIR})
target_link_libraries(uchardet INTERFACE ${UCHARDET_LIBRARY})

find_path(GUMBO_INCLUDE_DIR gumbo.h REQUIRED)
find_library(GUMBO_LIBRARY gumbo REQUIRED)
add_library(libgumbo INTERFACE)
target_include_directories(libgumbo SYSTEM INTERFACE ${GUMBO_INCLUDE_DIR})
target_link_libraries(libgumbo INTERFACE ${GUMBO_LIBRARY})

if(MURMUR_TESTS)
  find_package(GTest REQUIRED)
endif()
if(MURMUR_BENCHMARKS)
  find_package(benchmark REQUIRED)
endif()
if(MURMUR_BUNDLED_ENGINE)
  # A lender's worker is confined by libseccomp, and its connection is compressed by Zstandard.
  foreach(name IN ITEMS seccomp zstd)
    find_path(${name}_INCLUDE_DIR ${name}.h REQUIRED)
    find_library(${name}_LIBRARY ${name} REQUIRED)
    add_library(${name}_library INTERFACE)
    target_include_directories(${name}_library SYSTEM INTERFACE ${${name}_INCLUDE_DIR})
    target_link_libraries(${name}_library INTERFACE ${${name}_LIBRARY})
  endforeach()
  include(cmake/llama_cpp.cmake)
endif()
