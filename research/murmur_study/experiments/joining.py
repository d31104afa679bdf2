"""Is an answer better if a model joins several, as in Mixture-of-Agents and Self-MoA?"""

import pathlib
import statistics

import pandas

from murmur_study import abstract
from murmur_study.model_files import bytes_of
from murmur_study.records import Records
from murmur_study.section import Section, intervals
from murmur_study.study import Study
from support.plans import trials
from support.plans.questions import questions
from support.plans.scores import Row, model_of, row_of
from testbed.say import say
from testbed.statistics import Estimate, estimate

MOA, SELF_MOA = "moa M=1,k=3", "self-moa 4"
ROWS = ("auto", MOA, SELF_MOA)  # of research/plans.py
TEXTS = 5  # that MOA and SELF_MOA write for an answer
VOTE = f"its vote of {TEXTS}"


def members(study: Study) -> list[pathlib.Path]:
    """Returns the models of four nodes: the leader twice, the next smaller and the smallest."""
    size = bytes_of(study.leader)
    smaller = [model for model in study.models if bytes_of(model) < size] or [study.leader]
    return [study.leader, smaller[-1], study.leader, smaller[0]]


def measure(study: Study, records: Records) -> None:
    asked = questions()[: 9 if study.is_quick else 60]
    missing = [question for question in asked if not records.having(question=question.name)]
    if not missing:
        return
    with trials.household(members(study)) as nodes:
        for question in missing:
            records.add(
                trials.ask(nodes[trial.asked], question, trial, keep_replies=False)
                for trial in trials.trials_of(question.number, list(nodes))
                if trial.row in ("alone", *ROWS)
            )
            say(f"  question {question.number + 1} of {len(asked)}")


def gain(row: Row, baseline: Row) -> Estimate:
    """Returns the difference in points, paired by question."""
    return estimate(100 * (score - baseline.scores[name]) for name, score in row.scores.items())


def show(_study: Study, records: Records) -> Section:
    section = Section(__doc__)
    if not records.rows:
        return section
    samples = records.having(row="alone")
    by_model = {
        model: [it for it in samples if model_of(it) == model] for model in map(model_of, samples)
    }
    alone = [row_of(model, its) for model, its in by_model.items()]
    best = max(alone, key=lambda row: statistics.fmean(row.scores.values()))
    rows = [row_of(name, records.having(row=name)) for name in ROWS]
    rows.append(row_of(VOTE, by_model[best.name], TEXTS))
    gains = {row.name: gain(row, best) for row in rows}
    section.estimates[abstract.JOINING] = tuple(gains[MOA])
    section.headline = (
        f"Against the best small model alone, accuracy changes by {gains[MOA]} points with moa, "
        f"and by {gains[SELF_MOA]} with Self-MoA."
    )
    section.figures[f"Gain over {best.name} alone"] = intervals(gains, "points of accuracy")
    section.findings.append(
        f"At the same number of texts, a vote among that model's own answers gains {gains[VOTE]}."
    )
    section.tables["Accuracy of the plans"] = pandas.DataFrame(
        {
            "who answers": row.name,
            "right, %": str(estimate(100 * score for score in row.scores.values())),
            "over the best model": str(gains.get(row.name, "")),
        }
        for row in [*alone, *rows]
    )
    section.notes.append(
        f"Four nodes with {', '.join(by_model)} answer {len(best.scores)} short questions on "
        f"capitals and arithmetic, at temperature {trials.TEMPERATURE}. The best model is chosen "
        "on the same questions, which favours it. The papers use models of 7 B and more, and open "
        "questions."
    )
    return section
