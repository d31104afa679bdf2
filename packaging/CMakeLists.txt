# What `cmake --install` puts where, and the Debian package (scripts/package) of the same.

if(WIN32)
  set(CMAKE_INSTALL_BINDIR .)  # where a double click finds it
endif()
include(GNUInstallDirs)

set(programs murmur)
if(MURMUR_STUDY)
  list(APPEND programs murmur-lab)
endif()

set(man_page ${CMAKE_CURRENT_BINARY_DIR}/murmur.1)
add_custom_command(OUTPUT ${man_page}
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/make_man_page $<TARGET_FILE:murmur> > ${man_page}
  DEPENDS ${programs} ${CMAKE_CURRENT_SOURCE_DIR}/make_man_page
  VERBATIM)

# After the program, whose build installs the packages of the page.
set(copyright ${CMAKE_CURRENT_BINARY_DIR}/copyright)
add_custom_command(OUTPUT ${copyright}
  COMMAND ${CMAKE_COMMAND} -DPROJECT=${PROJECT_SOURCE_DIR} -DOUT=${copyright}
    -DLLAMA_CPP=$<$<BOOL:${MURMUR_BUNDLED_ENGINE}>:${MURMUR_LLAMA_CPP_DIR}>
    -DTARGET_DIR=${MURMUR_TARGET_DIR}
    -DVULKAN=${MURMUR_SHADERS_DIR} -DMETAL=${MURMUR_METAL_DIR} -DHAS_PAGE=$<BOOL:${MURMUR_NPM}>
    -P ${CMAKE_CURRENT_SOURCE_DIR}/make_copyright.cmake
  DEPENDS murmur ${PROJECT_SOURCE_DIR}/LICENSE ${CMAKE_CURRENT_SOURCE_DIR}/make_copyright.cmake
  VERBATIM)
# The two documents that an installation needs.
add_custom_target(man_page DEPENDS ${man_page} ${copyright})

install(TARGETS ${programs} RUNTIME)
file(GLOB bundled_models CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/models/*.gguf)
# Not in share/murmur: below ~/.local, that is the user's private data folder.
install(FILES ${bundled_models} DESTINATION ${CMAKE_INSTALL_DATADIR}/murmur-models)
install(FILES ${copyright} DESTINATION ${CMAKE_INSTALL_DOCDIR})
if(MURMUR_TARGET_DIR)
  # An archive of scripts/release. Its programs may not run here, so it has no manual page.
  add_custom_target(archive DEPENDS ${programs} engines ${copyright})
  install(FILES README.txt DESTINATION .)
  return()
endif()

install(FILES ${man_page} DESTINATION ${CMAKE_INSTALL_MANDIR}/man1)
install(FILES completion.bash DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions
  RENAME murmur)
install(FILES completion.zsh DESTINATION ${CMAKE_INSTALL_DATADIR}/zsh/vendor-completions
  RENAME _murmur)
# A plain `cmake --install` stays below its prefix: this is the package's alone.
install(FILES murmur.service DESTINATION lib/systemd/system COMPONENT system EXCLUDE_FROM_ALL)
install(FILES murmur.rules DESTINATION share/polkit-1/rules.d RENAME 60-murmur.rules
  COMPONENT system EXCLUDE_FROM_ALL)
install(FILES murmur.toml DESTINATION /etc/murmur COMPONENT system EXCLUDE_FROM_ALL)

set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_NAME murmur)
set(CPACK_PACKAGE_VERSION ${PROJECT_VERSION})
set(CPACK_PACKAGE_CONTACT "The Murmur project <murmur@localhost>")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "small language models on your devices answer together")
set(CPACK_PACKAGE_DESCRIPTION
"Each device runs a small language model for its own user. Asked something, it
asks a few others too, and its own model makes one answer of all: a distributed
Mixture-of-Agents without a server in the middle.")
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_INSTALL_CMAKE_PROJECTS
  "${CMAKE_BINARY_DIR};murmur;ALL;/" "${CMAKE_BINARY_DIR};murmur;system;/")
set(CPACK_STRIP_FILES ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SECTION net)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS_PRIVATE_DIRS ${CMAKE_BINARY_DIR}/lib/murmur)
# useradd, for the service's user; pdftotext, and its tables for Asian fonts.
set(CPACK_DEBIAN_PACKAGE_DEPENDS "passwd, poppler-utils")
set(CPACK_DEBIAN_PACKAGE_RECOMMENDS "ca-certificates, libheif1, libwebp7, poppler-data")
set(CPACK_DEBIAN_PACKAGE_SUGGESTS "mesa-vulkan-drivers, tesseract-ocr")
set(CPACK_DEBIAN_PACKAGE_CONTROL_EXTRA ${CMAKE_CURRENT_SOURCE_DIR}/conffiles
  ${CMAKE_CURRENT_SOURCE_DIR}/postinst ${CMAKE_CURRENT_SOURCE_DIR}/prerm)
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)
include(CPack)
