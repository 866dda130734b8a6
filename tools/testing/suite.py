"""Runs the tests for test.sh, and reports on them.

Each run has a folder in RESULTS, with the output of "dotnet test", its results, its failures and the logs of its hosts.
"""

import argparse
import os
import subprocess
import sys
import time
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from xml.etree import ElementTree

# Checkpoint.Tests/Needs.cs gives this reason for a test that lacks a program.
LACKS_PACKAGE = "needs the Debian package"
PROGRESS_SECONDS = 60
SHOWN_FAILURES_MAX = 10
SHOWN_LINES_MAX = 25
SHOWN_CLASSES_MAX = 10


@dataclass(frozen=True)
class Result:
    """The outcome of one test, or of one row of a theory."""

    method: str
    title: str
    outcome: str
    seconds: float
    error: str
    output: str

    @property
    def name(self) -> str:
        return f"{self.method}: {self.title}"

    @property
    def class_name(self) -> str:
        return self.method.split(".")[-2]

    @property
    def folder(self) -> str:
        """The folder of Checkpoint.Tests, which the namespace names."""
        return self.method.removeprefix("Checkpoint.Tests.").split(".")[0]

    @property
    def has_failed(self) -> bool:
        return self.outcome != "Passed" and not self.is_skipped

    @property
    def is_skipped(self) -> bool:
        """A test that lacks a package has failed, because test.sh should have installed it."""
        return self.outcome == "NotExecuted" and LACKS_PACKAGE not in self.error


@dataclass(frozen=True)
class Run:
    folder: Path
    results: list[Result]
    crash: str
    """Why tests may be missing from the results. It is empty for a complete run."""

    @property
    def seconds(self) -> float:
        return float((self.folder / "seconds").read_text())

    @property
    def failures(self) -> list[Result]:
        return [result for result in self.results if result.has_failed]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("results", type=Path)
    parser.add_argument("--assembly", action="append", default=[], help="a built test project; several run one after the other")
    commands = parser.add_subparsers(dest="command", required=True)
    run_command = commands.add_parser("run", help="runs the tests that match a filter")
    run_command.add_argument("name")
    run_command.add_argument("filter")
    commands.add_parser("report", help="prints the failures and the closing line; exits with 1 unless the suite passed")
    arguments = parser.parse_args()

    if arguments.command == "report":
        return report(arguments.results)
    run_tests(arguments.results / arguments.name, arguments.assembly, arguments.filter)
    return 0


def run_tests(folder: Path, assemblies: list[str], test_filter: str) -> None:
    folder.mkdir(parents=True)
    command = [
        "dotnet", "test", *assemblies, "--nologo", "--results-directory", str(folder.resolve()),
        "--logger", "trx;LogFileName=tests.trx", "--logger", "console;verbosity=normal",
        "--blame-hang-timeout", "10m", "--blame-hang-dump-type", "none", "--filter", test_filter,
    ]
    environment = os.environ | {"CHECKPOINT_TEST_LOGS": str(folder.resolve() / "logs")}
    began = time.monotonic()
    # The output goes to a file, because a process that a test left behind would keep a pipe open.
    with (folder / "output.log").open("wb") as log:
        process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=subprocess.STDOUT, env=environment)
    exit_code = wait_with_progress(process, folder / "output.log")
    (folder / "exit-code").write_text(str(exit_code))
    (folder / "seconds").write_text(str(time.monotonic() - began))

    failures = read_run(folder).failures
    if failures:
        (folder / "failures.txt").write_text("".join(f"FAILED: {one.name}\n{one.error}\n{one.output}\n\n" for one in failures))


def wait_with_progress(process: "subprocess.Popen[bytes]", log: Path) -> int:
    began = time.monotonic()
    while True:
        try:
            process.wait(PROGRESS_SECONDS)
        except subprocess.TimeoutExpired:
            pass  # It is time for the next line of progress.
        output = log.read_bytes()
        passed = output.count(b"\n  Passed ")
        failed = output.count(b"\n  Failed ")
        print(f"  after {time.monotonic() - began:.0f} s: {passed + failed} tests, {failed} of them failed", flush=True)
        if process.returncode is not None:
            return process.returncode


def report(folder: Path) -> int:
    runs = [read_run(log.parent) for log in sorted(folder.glob("*/output.log"))]
    results = [result for run in runs for result in run.results]
    (folder / "times.txt").write_text("".join(time_lines(results, lambda result: result.method)))
    for run in runs:
        print_times(run)
    print("The slowest classes (times.txt has every test):")
    print("".join(time_lines(results, lambda result: result.class_name)[:SHOWN_CLASSES_MAX]), end="")

    skips = [result for result in results if result.is_skipped]
    for reason, count in Counter(skip.error for skip in skips).items():
        print(f"SKIPPED: {count} test(s): {reason}")
    failures = [failure for run in runs for failure in run.failures]
    for failure in failures[:SHOWN_FAILURES_MAX]:
        print(f"\nFAILED: {failure.name}\n{first_lines(failure.error)}")
    for failure in failures[SHOWN_FAILURES_MAX:]:
        print(f"FAILED: {failure.name}")
    crashes = [run for run in runs if run.crash]
    for run in crashes:
        print(f"\nFAILED: the run did not finish; see {run.folder}/output.log\n{first_lines(run.crash)}")

    passed = len(results) - len(skips) - len(failures)
    failed = len(failures) + len(crashes)
    print(f"{passed} passed, {failed} failed, {len(skips)} skipped")
    return 0 if passed > 0 and failed == 0 else 1


def first_lines(text: str) -> str:
    return "\n".join(text.splitlines()[:SHOWN_LINES_MAX])


def time_lines(results: list[Result], name_of: Callable[[Result], str]) -> list[str]:
    """The sum of the tests' times for each name, the largest first."""
    milliseconds: Counter[str] = Counter()
    for result in results:
        milliseconds[name_of(result)] += round(result.seconds * 1000)
    return [f"{total / 1000:7.1f} s  {name}\n" for name, total in milliseconds.most_common()]


def print_times(run: Run) -> None:
    print(f"The phase {run.folder.name} took {run.seconds:.0f} s. The times of its tests, by folder:")
    print("".join(time_lines(run.results, lambda result: result.folder)), end="")


def read_run(folder: Path) -> Run:
    exit_code = int((folder / "exit-code").read_text())
    if not (folder / "tests.trx").exists():
        return Run(folder, [], f"dotnet test ended with {exit_code} and left no results")

    root = ElementTree.parse(folder / "tests.trx").getroot()
    methods = {
        test.attrib["id"]: f"{method.attrib['className']}.{method.attrib['name']}"
        for test in root.iterfind(".//{*}UnitTest")
        for method in test.iterfind("{*}TestMethod")
    }
    results = [read_result(row, methods[row.attrib["testId"]]) for row in root.iterfind(".//{*}UnitTestResult")]
    notes = [note.text or "" for note in root.iterfind(".//{*}RunInfo/{*}Text")]
    crash = next((note for note in notes if "test run was aborted" in note), "")
    if exit_code != 0 and not crash and not any(result.has_failed for result in results):
        crash = f"dotnet test ended with {exit_code}, although no test failed"
    return Run(folder, results, crash)


def read_result(row: ElementTree.Element, method: str) -> Result:
    hours, minutes, seconds = row.get("duration", "0:0:0").split(":")
    return Result(
        method=method,
        title=row.attrib["testName"],
        outcome=row.attrib["outcome"],
        seconds=int(hours) * 3600 + int(minutes) * 60 + float(seconds),
        error=f"{row.findtext('.//{*}Message', '')}\n{row.findtext('.//{*}StackTrace', '')}".strip(),
        output=row.findtext(".//{*}StdOut", ""),
    )


if __name__ == "__main__":
    sys.exit(main())
