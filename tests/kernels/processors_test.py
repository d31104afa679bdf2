#!/usr/bin/env python3
"""A portable build on the processors that people have: each gets the engine that fits it, and all
engines predict the same next tokens.

    tests/kernels/processors_test.py BUILD_FOLDER MODEL [--sysroot FOLDER]

BUILD_FOLDER has bin/murmur and lib/murmur/engine-*. Engines run on this machine where it has what
they need, and in Debian's qemu-user as older processors. --sysroot: for a build for 64-bit ARM, the
folder with its libraries. Prints one line for each check, then a total.
"""

import argparse
import pathlib
import subprocess
import sys

import kernels_test

# The emulator's names, and the level that each processor must get.
X86_64 = {"qemu64": "x86-64", "Nehalem": "sse4.2", "Haswell": "avx2"}
ARM_64 = {"cortex-a72": "armv8", "cortex-a76": "dotprod", "max": "i8mm"}


def output_of(command):
    return subprocess.run(command, capture_output=True, text=True, check=False)


def engine_program(folder, level):
    """`murmur engine` itself has the lowest level, the others are programs of their own."""
    program = folder / "lib" / "murmur" / f"engine-{level}"
    return program if program.exists() else folder / "bin" / "murmur"


CANNOT_RUN_HERE = 2  # the exit status of an engine whose instructions the processor lacks


def native_engines(folder):
    """Returns those that this machine can run, and names the others."""
    engines = []
    for program in sorted((folder / "lib" / "murmur").glob("engine-*")):
        if output_of([program, "engine", "--version"]).returncode == CANNOT_RUN_HERE:
            print(f"skipped {program.name}: this processor lacks what it needs")
        else:
            engines.append(f"{program} engine")
    return engines


def main():
    parser = argparse.ArgumentParser(description=__doc__.split("\n", maxsplit=1)[0])
    parser.add_argument("folder", type=pathlib.Path)
    parser.add_argument("model")
    parser.add_argument("--sysroot")
    arguments = parser.parse_args()
    folder = arguments.folder.resolve()
    if arguments.sysroot:
        processors, emulator = ARM_64, ["qemu-aarch64", "-L", arguments.sysroot]
        engines = []
    else:
        processors, emulator = X86_64, ["qemu-x86_64"]
        engines = native_engines(folder)

    passed, failed = 0, 0
    for processor, level in processors.items():
        emulated = [*emulator, "-cpu", processor]
        said = output_of([*emulated, folder / "bin" / "murmur", "version"]).stdout
        fine = f"kernels for {level}\n" in said
        print(f"{'ok    ' if fine else 'FAILED'}  {processor} gets the engine for {level}")
        passed, failed = passed + fine, failed + (not fine)
        # Waiting threads spin, which takes forever in an emulator.
        program = engine_program(folder, level)
        engines.append(" ".join([*emulated, str(program), "engine", "--threads", "1"]))
    if arguments.sysroot:  # CTest runs it on this machine's processor
        fine = output_of([*emulator, folder / "bin" / "attention_test"]).returncode == 0
        print(f"{'ok    ' if fine else 'FAILED'}  attention with NEON equals that in doubles")
        passed, failed = passed + fine, failed + (not fine)
    more_passed, more_failed = kernels_test.compare(arguments.model, engines)
    print(f"{passed + more_passed} passed, {failed + more_failed} failed")
    return failed + more_failed > 0


if __name__ == "__main__":
    sys.exit(main())
