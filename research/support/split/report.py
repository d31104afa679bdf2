"""Prints the tables of research/split.py from its records."""

import statistics
from collections.abc import Iterator, Sequence

from support.split.devices import MIB
from support.split.logprobs import differences
from testbed.api import Json
from testbed.statistics import figure, short
from testbed.tables import judged, print_table

BYTES_MAX = 0.2  # of RPC's
SECOND_START_MAX = 0.1  # of the weights
PREDICTION_ERROR_MAX = 0.25
NOTICE_MAX_S = 10
# The mean difference of log-probabilities may be twice that of two single engines, or this.
DIFFERENCE_ALWAYS_ALLOWED = 0.01


def logprob_cells(record: Json, reference: Json | None) -> dict[str, str]:
    if reference is None or "logprobs" not in record:
        return {}
    found = differences(reference["texts"], record["logprobs"])
    usual = differences(reference["texts"], reference["without_repacking"])
    allowed = max(2 * statistics.fmean(usual), DIFFERENCE_ALWAYS_ALLOWED)

    def shown(values: list[float]) -> str:
        return f"{statistics.fmean(values):.4f}, {max(values):.3f}"

    return {
        "log-probabilities differ by: mean, largest": judged(
            shown(found), statistics.fmean(found) <= allowed
        ),
        "the same for one device without repacking": shown(usual),
    }


def speed_cells(record: Json) -> dict[str, str]:
    own, rpc = ([it["tokens_per_s"] for it in record[name]] for name in ("murmur", "rpc"))
    ratios = [one / other for one, other in zip(own, rpc, strict=True)]
    predicted = record["plan"]["tokens_per_s"]
    error = predicted / statistics.median(own) - 1
    return {
        "tokens/s, Murmur": figure(own, digits=2),
        "tokens/s, RPC": figure(rpc, digits=2),
        "Murmur / RPC (at least 1; 1.3 with a slow device)": judged(
            figure(ratios, digits=2), statistics.median(ratios) >= record["speed_target"]
        ),
        "predicted tokens/s (within 25%)": judged(
            f"{predicted:.2f}, {error:+.0%}", abs(error) <= PREDICTION_ERROR_MAX
        ),
    }


def bytes_cell(own: float, rpc: float) -> str:
    text = f"{short(own / 1000)} / {short(rpc / 1000)} = {own / rpc:.2f}"
    return judged(text, own <= BYTES_MAX * rpc)


def byte_cells(record: Json) -> dict[str, str]:
    """Takes the first answer, which is the long one."""
    own, rpc = record["murmur"][0], record["rpc"][0]
    tokens = own["tokens"]
    return {
        f"kB a token, Murmur / RPC: answer of {tokens} (at most 0.2)": bytes_cell(
            own["bytes"] / tokens, rpc["bytes"] / tokens
        ),
        "the same without the prompt": bytes_cell(
            own["bytes_writing"] / (tokens - 1), rpc["bytes_writing"] / (tokens - 1)
        ),
    }


def start_cells(record: Json) -> dict[str, str]:
    def shown(start: Json) -> str:
        return f"{start['bytes'] / record['model_bytes']:.3f}, {start['seconds']:.0f} s"

    first, second = record["first_start"], record.get("second_start")
    cells = {
        "first start: bytes / weights, time": shown(first),
        "meanwhile: suspicions, latest probe": judged(
            f"{first['suspected']}, {max(first['late_ms']):.0f} ms", first["suspected"] == 0
        ),
    }
    if second:
        is_met = second["bytes"] <= SECOND_START_MAX * record["model_bytes"]
        cells["second start (at most 0.1)"] = judged(shown(second), is_met)
    return cells


def column(record: Json, reference: Json | None) -> dict[str, str]:
    layers = {it["device"]: it["layers"] for it in record["plan"]["split"]}
    return {
        "cores": ", ".join(f"{cores:g}" for cores in record["cores"]),
        "memory of each, MiB": f"{record['limit'] / MIB:.0f}",
        "layers": ", ".join(str(layers.get(name, 0)) for name in record["devices"]),
        **speed_cells(record),
        **byte_cells(record),
        **start_cells(record),
        **logprob_cells(record, reference),
    }


def fault_rows(losses: Sequence[Json]) -> Iterator[list[str]]:
    for it in losses:
        ending = it["answer"]["ending"]
        says_so = any(report.get("begun_by") for report in it["answer"]["reports"])
        is_continued = ending == "finished" and says_so and it["pieces_after"] > 0
        continued = f"continued after {it['pause_s']:.1f} s"
        yield [
            it["fault"],
            judged(f"{it['noticed_s']:.1f}", it["noticed_s"] <= NOTICE_MAX_S),
            judged(continued if is_continued else f"not continued; {ending}", is_continued),
            f"{it['replaced_s']:.0f}",
            f"{it['bytes'] / MIB:.0f}",
        ]


def print_model(name: str, records: Sequence[Json]) -> None:
    done = {it["part"]: it for it in records if "error" not in it}
    print(f"### {name}, {records[0]['model_bytes'] / MIB:.0f} MiB\n")
    columns = {part: column(it, done.get("reference")) for part, it in done.items() if "rpc" in it}
    if columns:
        rows = dict.fromkeys(row for cells in columns.values() for row in cells)
        lines = ([row, *(cells.get(row, "") for cells in columns.values())] for row in rows)
        print_table(["", *columns], lines)
        print(f"The head alone says: {done[next(iter(columns))]['first_start']['refusal']}\n")
    if "faults" in done:
        heads = ["a lender is", "noticed, s (at most 10)", "the answer", "spare took over, s"]
        print_table([*heads, "MiB sent"], fault_rows(done["faults"]["losses"]))
    for it in records:
        if "error" in it:
            print(f"**{it['part']} failed:** {it['error']}\n")


def print_records(records: Sequence[Json]) -> None:
    for setting in dict.fromkeys(it["setting"] for it in records):
        print(f"{setting}. RPC has no memory limit, since it would not keep to one.\n")
        own = [it for it in records if it["setting"] == setting]
        for name in dict.fromkeys(it["model"] for it in own):
            print_model(name, [it for it in own if it["model"] == name])
