# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""usage: declarations.py LANGUAGE HEADER THEIRS OURS

Prints what a program in LANGUAGE (c or c++) gets from <corosync/HEADER> in the include directory
THEIRS, and does not get, or gets differently, in OURS.  Our header may declare more.

The compiler lists the included files and the macros.  All other facts are the values of
expressions, which are generated from their header, and which a program prints for each side.
"""
import os
import re
import subprocess
import sys
import tempfile
from collections.abc import Iterator

language, header, theirs, ours = sys.argv[1:]
INCLUDE = f"#include <corosync/{header}>\n"
# The format macros of the headers need <inttypes.h>.
PROLOGUE = INCLUDE + "#include <inttypes.h>\n#ifdef __cplusplus\n#include <typeinfo>\n#endif\n"
ARGUMENTS = ("3", "5", "4")     # for macros with parameters


def gcc(directory: str, source: str, *options: str,
        dialect: str = language) -> subprocess.CompletedProcess[str]:
    return subprocess.run(["g++" if dialect == "c++" else "gcc", "-w", "-I", directory, *options,
                           "-x", dialect, "-"], input=source, capture_output=True, text=True)


def output(directory: str, *options: str, dialect: str = language) -> str:
    result = gcc(directory, INCLUDE, *options, dialect=dialect)
    if result.returncode != 0:
        sys.exit(result.stderr)
    return result.stdout


def preprocessor_facts(directory: str) -> dict[str, str]:
    facts = {f"the file {path.removeprefix(directory + '/')}": "included"
             for path in output(directory, "-M").split() if "/" in path}
    for name, parameters in re.findall(r"(?m)^#define (\w+)(\(.*?\))?",
                                       output(directory, "-E", "-dM")):
        facts[f"the macro {name}"] = (f"defined with {parameters.count(',') + 1} parameters"
                                      if parameters else "defined")
    return facts


def own_text() -> str:
    """Returns the preprocessed lines that come from their headers, and not from the system's."""
    parts = re.split(r'(?m)^# \d+ "(.*)".*\n', output(theirs, "-E", "-dD"))
    return "".join(text for path, text in zip(parts[1::2], parts[2::2]) if path.startswith(theirs))


def types_and_enumerators(work: str, names: set[str]) -> Iterator[tuple[str, str, list[str]]]:
    """Yields the kind, the name and the members of each, from the debugging information."""
    output(theirs, "-g", "-fno-eliminate-unused-debug-types", "-c", "-o", f"{work}/types.o",
           dialect="c")
    dump = subprocess.check_output(["readelf", "--debug-dump=info", f"{work}/types.o"], text=True)
    entries = re.findall(r"<\d+><(\w+)>: Abbrev Number: \d+ \(DW_TAG_(\w+)\)\n((?:    <.*\n)*)",
                         dump)
    members: dict[str, list[str]] = {}
    named = []
    for offset, tag, attributes in entries:
        name = "".join(re.findall(r"(?m)DW_AT_name.* (\w+)$", attributes))
        if tag in ("structure_type", "union_type"):
            current = members[offset] = []
        if tag == "member":
            current.append(name)
        elif name in names:
            target = "".join(re.findall(r"DW_AT_type.*<0x(\w+)>", attributes))
            named.append((tag, name, target if tag == "typedef" else offset))
    keywords = {"structure_type": "struct ", "union_type": "union ", "enumeration_type": "enum ",
                "typedef": "", "enumerator": ""}
    for tag, name, offset in named:
        if tag in keywords:
            yield tag, keywords[tag] + name, members.get(offset, [])


def value_questions(expression: str) -> Iterator[tuple[str, str]]:
    """A question is a format and its argument.  Those that do not compile are dropped later."""
    yield "%lld", f"(long long) (({expression}) | 0)"
    yield "%s", f'{expression} ""'
    yield from type_questions(f"__typeof__({expression})")


def type_questions(name: str) -> Iterator[tuple[str, str]]:
    yield "%zu", f"sizeof({name})"
    yield "%zu", f"__alignof__({name})"
    if language == "c++":
        yield "%s", f"typeid({name} *).name()"


def questions_generate(work: str) -> Iterator[tuple[str, str]]:
    text = own_text()
    for name, parameters in re.findall(r"(?m)^#define (\w+)(\(.*?\))? \S", text):
        arguments = ", ".join(ARGUMENTS[:parameters.count(",") + 1])
        yield from value_questions(f"{name}({arguments})" if parameters else name)
    names = set(re.findall(r"\w+", text))
    for tag, name, members in types_and_enumerators(work, names):
        yield from value_questions(name) if tag == "enumerator" else type_questions(name)
        for member in members:
            yield "%zu", f"__builtin_offsetof({name}, {member})"
            yield from type_questions(f"__typeof__((({name} *) 0)->{member})")
    output(theirs, "-fsyntax-only", "-aux-info", f"{work}/functions", dialect="c")
    with open(f"{work}/functions") as file:
        functions = re.findall(rf"(?m)^/\* {re.escape(theirs)}\S* \*/ \w+ (.*?)(\w+) (\(.*?\));",
                               file.read())
    for result, name, parameters in functions:
        yield "%d", f"__builtin_types_compatible_p(__typeof__({name}), {result}{parameters})"
        yield from type_questions(f"__typeof__(&{name})")
        # A function without C linkage would conflict with this declaration.
        yield "extern", name


def statement(number: int, form: str, argument: str) -> str:
    if form == "extern":
        return (f'extern "C" __typeof__({argument}) {argument}; '
                + statement(number, "%s", '"of C linkage"'))
    return (f"__attribute__((constructor)) static void answer{number}(void) "
            f'{{ __builtin_printf("{number} {form}\\n", {argument}); }}\n')


def answers(directory: str, questions: dict[int, tuple[str, str]], work: str) -> dict[int, str]:
    """Returns the answers to those questions that compile."""
    left = dict(questions)
    while True:
        source = PROLOGUE + "int main(void) { return 0; }\n" + "".join(
            f"#line {number}\n{statement(number, *left[number])}" for number in left)
        result = gcc(directory, source, "-ftrack-macro-expansion=0", "-fdiagnostics-plain-output",
                     "-o", f"{work}/program")
        if result.returncode == 0:
            break
        places = re.findall(r"(?m)(?:^<stdin>:|In function '.*answer)(\d+)(?::\d+: error|\(?\)?':)",
                            result.stderr)
        wrong = left.keys() & map(int, places)
        if not wrong:
            sys.exit(result.stderr)
        left = {number: left[number] for number in left.keys() - wrong}
    lines = subprocess.check_output([f"{work}/program"], text=True).splitlines()
    return {int(line.partition(" ")[0]): line.partition(" ")[2] for line in lines}


def main() -> bool:
    os.environ["LC_ALL"] = "C"
    their_facts, our_facts = preprocessor_facts(theirs), preprocessor_facts(ours)
    with tempfile.TemporaryDirectory() as work:
        questions = dict(enumerate(questions_generate(work), 1))
        their_answers = answers(theirs, questions, work)
        our_answers = answers(ours, {number: questions[number] for number in their_answers}, work)
    for facts, found in (their_facts, their_answers), (our_facts, our_answers):
        facts.update((questions[number][1], found[number]) for number in found)
    wrong = [fact for fact in their_facts if our_facts.get(fact) != their_facts[fact]]
    for fact in wrong:
        print(f"# {fact}: theirs [{their_facts[fact]}], ours [{our_facts.get(fact, 'missing')}]")
    print(f"# {len(their_facts)} facts, of which {len(their_answers)} are expressions; "
          f"{len(wrong)} differ")
    return bool(wrong)


sys.exit(main())
