"""Are the answers of several models better than those of the best one?"""

import argparse
import json
import os
import subprocess
import sys

import pandas

import who_knows
from murmur_study import abstract
from murmur_study.model_files import listed
from murmur_study.report import slug
from murmur_study.section import Section, intervals, points, rows_of
from murmur_study.study import BUNDLED_QUESTIONS
from testbed.namespaces import ending_with_us
from testbed.say import say
from testbed.statistics import Estimate, estimate

ORDERS = 10  # of the recorded questions, each with its own exam
EXAM_QUESTIONS = 60
CREDITS = {  # for the recordings that research/recordings.py builds
    ("gsm8k400", "trivia_qa"): "gsm8k400 and trivia_qa have answers of four models of 7 to 8 B, "
    "which Chen et al. published with LLM-PeerReview (arXiv 2512.23213). The questions are from "
    "GSM8K (Cobbe et al.) and TriviaQA (Joshi et al.).",
    ("arc_easy",): "arc_easy has our own recording of five models of 0.135 to 1.7 B. The questions "
    "are from ARC-Easy (Clark et al.).",
}


def measure(study, records):
    for dataset in study.datasets if len(study.models) > 1 else ():
        if not records.having(kind="answers", dataset=name_of(dataset)):
            records.add([evaluated(study, dataset)])
            say(f"  {name_of(dataset)}")
    for files in sets_of(study.recorded):
        name = " and ".join(file.stem for file in files)
        if not records.having(kind="recorded", dataset=name):
            records.add([{"kind": "recorded", "dataset": name, **replayed(files)}])
            say(f"  {name}")
    if study.judge and not records.having(kind="judged", judge=study.judge.partition("#")[2]):
        records.add(judged(study))


def sets_of(recordings):
    """Returns each recording alone, and then those of the same models together."""
    by_models = {}
    for file in recordings:
        by_models.setdefault(models_of(file), []).append(file)
    return [[file] for file in recordings] + [mix for mix in by_models.values() if len(mix) > 1]


def models_of(recording):
    with open(recording, encoding="utf-8") as lines:
        rows = (json.loads(line) for line in lines if line.strip())
        return frozenset(model for row in rows for model in row.get("answers", ()))


def name_of(dataset):
    return "Murmur's own questions" if dataset == BUNDLED_QUESTIONS else dataset.name


def run_eval(study, dataset, plans, questions, out, *flags):
    """`murmur eval`, which starts a node for each model. Resumes in `out`."""
    what = ["--dataset", dataset, "--plan", plans, "--limit", questions]
    where = ["--out", out, "--seed", study.seed, "--json"]
    with listed(study.models) as models:
        words = (study.murmur, "eval", "--models", models, *what, *where, *flags)
        command = ending_with_us([str(word) for word in words], "TERM")
        return json.loads(subprocess.run(command, stdout=subprocess.PIPE, check=True).stdout)


def evaluated(study, dataset):
    fan_out = max(1, min(3, len(study.models) - 1))
    sweep = f"M=0,k=0;M=1,k={fan_out}"
    folder = study.out / "eval" / dataset.stem
    summary = run_eval(study, dataset, "auto,moa", study.questions, folder, "--sweep", sweep)
    return {"kind": "answers", "dataset": name_of(dataset), **summary}


def replayed(files):
    """No model runs. This is `research/who_knows.py gain`, and gives its figures."""
    exam = {"exam_questions": EXAM_QUESTIONS, "no_exam": False, "fixed_split": False}
    options = argparse.Namespace(files=len(files), orders=ORDERS, plan="auto", fan_out=3, **exam)
    summaries = who_knows.replay(*who_knows.load(files), options)
    return {"over_best": who_knows.over_best(summaries), "orders": list(map(shares_in, summaries))}


def shares_in(summary):
    """Returns the accuracies of one order, by who answers."""
    models = {member["node"]: member["model"] for member in summary["members"]}
    shares = {f"{member['model']} alone": member for member in summary["members"]}
    shares |= {f"auto, asked at {models[it['asked']]}": it for it in summary["configs"]}
    shares |= {"a plain vote": summary["plain_vote"], "any of them right": summary["any_right"]}
    return {who: list(points(one, "accuracy")) for who, one in shares.items()}


def judged(study):
    """AlpacaEval 2.0 through its own package: the judge compares each answer with the reference."""
    import alpaca_eval  # only if asked for: it needs a judge

    folder = study.out / "eval" / "alpaca"
    folder.parent.mkdir(exist_ok=True)
    asked = json.loads(study.reference.read_bytes())[: study.questions]
    sweep = f"M=0,k=0;M=1,k={max(1, min(3, len(study.models) - 1))}"
    dataset = folder.with_suffix(".jsonl")
    dataset.write_text(
        "".join(json.dumps({"instruction": it["instruction"]}) + "\n" for it in asked)
    )
    run_eval(study, dataset, "auto,moa", len(asked), folder, "--sweep", sweep)
    url, _, model = study.judge.partition("#")
    os.environ |= {"OPENAI_API_BASE": url}
    os.environ.setdefault("OPENAI_API_KEY", "none")
    rows = []
    for outputs in sorted(folder.glob("alpaca_eval.*.json")):
        _, annotations = alpaca_eval.evaluate(
            model_outputs=outputs,
            reference_outputs=asked,
            annotators_config=judge_config(folder, model),
            fn_metric="get_winrate",  # the length-controlled one needs all 805 questions
            sort_by="win_rate",
            precomputed_leaderboard=None,
            is_return_instead_of_print=True,
            output_path=None,
        )
        wins = [each["preference"] - 1 for each in annotations if pandas.notna(each["preference"])]
        if not wins:
            sys.exit(f"error: {model} gave no readable verdict; the judge must return logprobs")
        rows.append(
            {"kind": "judged", "setting": outputs.name[12:-5], "judge": model, "wins": wins}
        )
        say(f"  AlpacaEval, {outputs.name[12:-5]}: {100 * estimate(wins).mean:.0f}% won")
    return rows


def judge_config(folder, model):
    """The package's own AlpacaEval 2.0 judge, with another model."""
    import alpaca_eval.constants

    name = "weighted_alpaca_eval_gpt4_turbo"
    theirs = alpaca_eval.constants.EVALUATORS_CONFIG_DIR
    config = (theirs / name / "configs.yaml").read_text(encoding="utf-8")
    prompt = theirs / "alpaca_eval_clf_gpt4_turbo/alpaca_eval_clf.txt"
    config = config.replace(
        '"alpaca_eval_clf_gpt4_turbo/alpaca_eval_clf.txt"', json.dumps(str(prompt))
    )
    config = config.replace('"gpt-4-1106-preview"', json.dumps(model))
    own = folder / f"judge-{slug(model)}"  # the package caches its verdicts there
    own.mkdir(parents=True, exist_ok=True)
    (own / "configs.yaml").write_text(config, encoding="utf-8")
    return own


def show(study, records):
    section = Section(__doc__)
    gains = {}
    for row in records.having(kind="answers"):
        if row["best_member"] is None or len({it["model"] for it in row["members"]}) == 1:
            continue  # nothing to compare
        section.tables[f"Accuracy on {row['dataset']}"] = table(row)
        if failed := sum(config["failed"] for config in row["configs"]):
            section.notes.append(f"Failed answers on {row['dataset']}: {failed}.")
        for config in row["configs"]:
            if config["layers"]:
                gains[f"{row['dataset']}, {config['plan']}"] = points(config["over_best_member"])
    recorded = records.having(kind="recorded")
    for row in recorded:
        gains[row["dataset"]] = Estimate(*row["over_best"])
        section.tables[f"Accuracy on {row['dataset']}"] = table_of_orders(row["orders"])
    if gains:
        section.figures["Gain over the best model"] = intervals(gains, "points of accuracy")
        section.shown = rows_of(gains, "questions", "points over the best model alone")
        section.estimates = {abstract.CHOOSING + name: tuple(it) for name, it in gains.items()}
    else:
        section.notes.append("This needs `--recorded`, or `--dataset` with several models.")
    if recorded:
        section.notes.append(
            f"The plan `auto` chooses among recorded answers, in {ORDERS} orders with an exam of "
            f"{EXAM_QUESTIONS} questions each. In each order, the device that does worst is "
            "compared with the model that does best. Gains and bounds are means over the orders."
        )
    names = {row["dataset"] for row in recorded}
    section.notes += [credit for sets, credit in CREDITS.items() if names.intersection(sets)]
    won = [
        {
            "AlpacaEval 2.0": row["setting"],
            "judge": row["judge"],
            "readable verdicts": len(row["wins"]),
            "won against the reference, %": str(estimate(row["wins"]).times(100)),
        }
        for row in records.having(kind="judged")
    ]
    if won:
        judge = " and ".join(dict.fromkeys(row["judge"] for row in won))
        section.tables[f"Judged by {judge}"] = pandas.DataFrame(won)
    return section


def table_of_orders(orders):
    """Each accuracy and each bound of its interval is a mean over the orders."""
    rows = []
    for who in orders[0]:
        means = (estimate(each).mean for each in zip(*(order[who] for order in orders)))
        rows.append({"who answers": who, "right, %": str(Estimate(*means))})
    return pandas.DataFrame(rows)


def scores(who, one):
    """Returns a row: the accuracy in all, and for each skill if there are several."""
    whole = points(one, "accuracy")
    skills = {skill: f"{100 * share:.1f}" for skill, share in one["by_skill"].items()}
    return {"who answers": who, "right, %": str(whole), **(skills if len(skills) > 1 else {})}


def table(row):
    models = {member["node"]: member["model"] for member in row["members"]}

    def name(config):
        asked = f", asked at {models[config['asked']]}" if config["asked"] else ""
        return f"{config['plan']}, M={config['layers']}, k={config['fan_out']}{asked}"

    rows = [scores(f"{member['model']} alone", member) for member in row["members"]]
    rows += [scores(name(config), config) for config in row["configs"] if config["layers"]]
    rows.append(scores("a plain vote", row["plain_vote"]))
    rows.append(scores("any of them right", row["any_right"]))
    return pandas.DataFrame(rows)
