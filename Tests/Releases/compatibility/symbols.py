"""Lists the public declarations of the library products, with the toolchain's swift-symbolgraph-extract.

A declaration is `[path, role, signature]`, such as `["Money.amount", "", "var amount: Int64 { get }"]`. It names no
module, so it may move to any module that its product re-exports.
"""
import itertools
import json
import pathlib
import re
import subprocess
import tempfile

from harness import ROOT, Failed

CASE, CONFORMANCE, REQUIREMENT, DEFAULTED = "case", "conformance", "requirement", "defaulted requirement"
# The compiler options that the extractor needs to load a module.
OPTIONS = ("-target", "-Xcc", "-module-cache-path", "-swift-version")
# The compiler infers these from a type's private members.
INFERRED_PROTOCOLS = {"BitwiseCopyable", "Copyable", "Escapable", "SendableMetatype"}
# Callers compile with or without these.
IMPLEMENTATION_DETAILS = re.compile(r"(@inlinable|@frozen|@inline\(\w+\)|\bfinal|\bindirect|\bconvenience|\blazy) ")


def declarations(build):
    """Returns the declarations of each Swift library product in SwiftPM's build directory."""
    description = json.loads((pathlib.Path(build) / "description.json").read_text())
    commands = {command["moduleName"]: command for command in description["swiftCommands"].values()}
    products = re.findall(r'\.library\(name: "(\w+)"', (ROOT / "Package.swift").read_text())
    return {name: of_graphs(extract(commands[name], commands), commands) for name in products if name in commands}


def extract(command, modules):
    """Returns the symbol graphs of a module, including those of the modules that it re-exports."""
    options = [text for pair in itertools.pairwise(command["otherArguments"]) if pair[0] in OPTIONS for text in pair]
    with tempfile.TemporaryDirectory() as directory:
        result = subprocess.run([
            pathlib.Path(command["executable"]).resolve().with_name("swift-symbolgraph-extract"), *options,
            "-module-name", command["moduleName"], "-I", command["importPath"], "-output-dir", directory,
            "-minimum-access-level", "public", "-skip-synthesized-members", "-skip-inherited-docs",
            "-experimental-allowed-reexported-modules=" + ",".join(modules),
        ], capture_output=True, text=True, check=False)
        if result.returncode:
            raise Failed(f"cannot read the module {command['moduleName']}; is it built?\n{result.stderr[:1000]}")
        return [json.loads(file.read_text()) for file in pathlib.Path(directory).glob("*.symbols.json")]


def of_graphs(graphs, modules):
    symbols = {symbol["identifier"]["precise"]: symbol for graph in graphs for symbol in graph["symbols"]}
    paths = {key: ".".join(symbol["pathComponents"]) for key, symbol in symbols.items()}
    relations = [relation for graph in graphs for relation in graph["relationships"]]
    roles = {key: CASE for key, symbol in symbols.items() if symbol["kind"]["identifier"] == "swift.enum.case"}
    roles |= {each["source"]: REQUIREMENT for each in relations if each["kind"] == "requirementOf"}
    for each in relations:
        # A default in a constrained extension, or in a refining protocol, does not serve every conforming type.
        default = each["kind"] == "defaultImplementationOf" and symbols.get(each["source"])
        if default and paths[each["source"]] == paths.get(each["target"]) and not constraints(default):
            roles[each["target"]] = DEFAULTED
    found = {(paths[key], roles.get(key, ""), signature(symbol)) for key, symbol in symbols.items()}
    for each in relations:
        if each["kind"] in ("conformsTo", "inheritsFrom") and each["source"] in paths:
            protocol = paths.get(each["target"]) or each["targetFallback"].partition(".")[2]
            if protocol not in INFERRED_PROTOCOLS:
                found.add((paths[each["source"]], CONFORMANCE, protocol + condition(each.get("swiftConstraints"))))
    qualifier = re.compile(rf"(?<![\w.])({'|'.join(modules.keys() - set(paths.values()))})\.(?=[A-Z])")
    return sorted([path, role, qualifier.sub("", text)] for path, role, text in found)


def signature(symbol):
    text = ""
    for fragment in symbol["declarationFragments"]:
        is_internal = fragment["kind"] == "internalParam"
        text = text.rstrip() if is_internal else text + fragment["spelling"]
    text = IMPLEMENTATION_DETAILS.sub("", " ".join(text.split()))
    # Stored and computed properties are the same to a client.
    if "property" in symbol["kind"]["identifier"] and not text.endswith("}"):
        text = re.sub(r"\blet ", "var ", text) + (" { get }" if re.search(r"\blet ", text) else " { get set }")
    return text + condition(constraints(symbol))


def constraints(symbol):
    """Those of the symbol's extension."""
    found = symbol.get("swiftExtension", {}).get("constraints", [])
    return [each for each in found if (each["lhs"], each["rhs"]) != ("Self", symbol["pathComponents"][0])]


def condition(constraints):
    terms = sorted(f"{c['lhs']} {'==' if c['kind'] == 'sameType' else ':'} {c['rhs']}" for c in constraints or [])
    return " if " + ", ".join(terms) if terms else ""
