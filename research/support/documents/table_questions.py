"""Generates tables and everyday questions about them, with answers computed by plain Python.

The questions are model-written, and the tables are made up. Each half has one table in English,
one in German and one in Chinese. Do not read the held-out questions while tuning a program.

Below, a question is followed by "|" and its recipe: a calculation, then conditions, separated by
semicolons. An indented line continues the line above. A recipe names columns by role: a, b and c
are categories, key has many different values, and money and n are numbers. "month" is the month of
the date. "a=X,Y" means X or Y. The recipe "none" marks a question that must get no number.
"""

import csv
import datetime
import io
import operator
import random
import re
import statistics
from collections import defaultdict
from collections.abc import Callable
from dataclasses import dataclass
from decimal import Decimal
from typing import Any

Row = dict[str, Any]

FEWEST_ROWS = 30
CENT = Decimal("0.01")
DAYS = [datetime.date(2024, 1, 1) + datetime.timedelta(it) for it in range(366)]
MONTHS = ("Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec")
GERMAN_MARKS = str.maketrans(",.", ".,")
COMPARISONS = {">": operator.gt, ">=": operator.ge, "<": operator.lt, "<=": operator.le}


@dataclass(frozen=True)
class Case:
    """A question about a table. The answer is None if the question must get no number."""

    name: str
    language: str
    file_name: str
    table: str
    question: str
    answer: list[str] | None
    second: tuple[str, str] | None = None  # another file's name and text


@dataclass(frozen=True)
class Subject:
    """What a table holds, how its cells are written, and what is asked about it."""

    language: str
    file_name: str
    columns: dict[str, str]
    categories: dict[str, tuple[str, ...]]
    key_prefix: str
    money_range: tuple[int, int]
    largest_n: int
    write_money: Callable[[Decimal], str]
    write_date: Callable[[datetime.date], str]
    questions: str
    money_step: Decimal = CENT


ORDERS = Subject(
    language="en",
    file_name="orders.csv",
    columns={"date": "Order Date", "key": "Customer ID", "a": "Region", "b": "Product"}
    | {"c": "Status", "n": "Quantity", "money": "Amount"},
    categories={
        "a": ("North", "South", "East", "West"),
        "b": ("Chair", "Desk", "Lamp", "Shelf", "Mirror"),
        "c": ("Shipped", "Pending", "Cancelled"),
    },
    key_prefix="C",
    money_range=(20, 3000),
    largest_n=20,
    write_money=lambda it: f"${it:,.2f}",
    write_date=lambda it: f"{it:%m/%d/%Y}",
    questions="""
What do all the orders add up to in dollars? | sum money
total amount for the north region | sum money; a=North
How many units of shelves were ordered altogether? | sum n; b=Shelf
What was the total value of the orders placed in March? | sum money; month=3
how many orders are still pending | count; c=Pending
How many orders over $1,500 came from the West? | count; money>1500; a=West
Number of orders from March 10 through June 20, 2024, inclusive?
    | count; date>=2024-03-10; date<=2024-06-20
How many orders were for lamps or mirrors? | count; b=Lamp,Mirror
What's the average amount of a desk order? | mean money; b=Desk
avg quantity on shipped orders in the south | mean n; c=Shipped; a=South
How much was the cheapest order for chairs? | min money; b=Chair
What is the highest amount on an order that wasn't cancelled? | max money; c!=Cancelled
biggest quantity in a single order in October | max n; month=10
Add up the amounts for East and West together, leaving out cancelled orders.
    | sum money; a=East,West; c!=Cancelled
How many orders have a quantity of at least 12? | count; n>=12
Which region has the highest total amount for shipped orders? | top 1 a money; c=Shipped
top 3 products by total quantity | top 3 b n
How many different customers ordered in the East? | distinct key; a=East
Which product did customer C1002 order? | cell b; key=C1002
what was the amount of C1001's order | cell money; key=C1001
What is the total shipping cost in the South? | none
What's the average amount of a sofa order? | none
What is the median order amount? | median money
""",
)

HAUSHALT = Subject(
    language="de",
    file_name="haushaltsbuch.csv",
    columns={"date": "Datum", "key": "Händlernummer", "a": "Kategorie", "b": "Person"}
    | {"c": "Zahlungsart", "n": "Stückzahl", "money": "Betrag"},
    categories={
        "a": ("Lebensmittel", "Kleidung", "Möbel", "Bücher", "Geschenke"),
        "b": ("Anna", "Jonas", "Miriam", "Felix"),
        "c": ("Bar", "Kreditkarte", "Überweisung"),
    },
    key_prefix="H",
    money_range=(3, 1600),
    largest_n=15,
    write_money=lambda it: f"{it:,.2f} €".translate(GERMAN_MARKS),
    write_date=lambda it: f"{it:%d.%m.%Y}",
    questions="""
Wie viel haben wir insgesamt ausgegeben? | sum money
Wie viel Geld ging für Lebensmittel drauf? | sum money; a=Lebensmittel
summe der ausgaben von jonas im mai | sum money; b=Jonas; month=5
Was haben Anna und Felix zusammen bezahlt? | sum money; b=Anna,Felix
Wie hoch ist die gesamte Stückzahl bei den Büchern? | sum n; a=Bücher
Wie oft wurde bar bezahlt? | count; c=Bar
Wie viele Einkäufe lagen über 1.000 Euro? | count; money>1000
wie viele einträge gibt es vom 01.02.2024 bis einschließlich 15.04.2024
    | count; date>=2024-02-01; date<=2024-04-15
Wie viele von Miriams Einkäufen wurden nicht mit Kreditkarte bezahlt?
    | count; b=Miriam; c!=Kreditkarte
Anzahl der Überweisungen unter 750,50 € | count; c=Überweisung; money<750.50
Was kostet ein Einkauf von Kleidung im Schnitt? | mean money; a=Kleidung
durchschnittliche Stückzahl pro Einkauf im Dezember | mean n; month=12
Wie hoch war der kleinste Betrag bei Möbeln oder Geschenken? | min money; a=Möbel,Geschenke
Wie teuer war Annas teuerster Einkauf? | max money; b=Anna
Was ist der höchste Betrag, wenn man Möbel weglässt? | max money; a!=Möbel
Wer hat in Summe am meisten mit Kreditkarte ausgegeben? | top 1 b money; c=Kreditkarte
Nenne die drei Kategorien mit den höchsten Gesamtausgaben. | top 3 a money
Bei wie vielen verschiedenen Händlern hat Felix eingekauft? | distinct key; b=Felix
Wer hat beim Händler H1003 eingekauft? | cell b; key=H1003
welcher betrag steht bei H1001 | cell money; key=H1001
Wie viel Mehrwertsteuer haben wir im Juni gezahlt? | none
Wie viel hat Sabine im Schnitt ausgegeben? | none
Wie viel Prozent der Ausgaben entfallen auf Kleidung? | share money; a=Kleidung
""",
)

EXPENSES = Subject(
    language="zh",
    file_name="报销记录.csv",
    columns={"key": "工号", "a": "部门", "b": "城市", "c": "状态", "date": "日期"}
    | {"n": "出差天数", "money": "报销金额"},
    categories={
        "a": ("销售部", "研发部", "市场部", "财务部", "人事部"),
        "b": ("北京", "上海", "广州", "成都"),
        "c": ("已通过", "待审核", "已驳回"),
    },
    key_prefix="E",
    money_range=(200, 15000),
    largest_n=14,
    write_money=lambda it: f"{it}元",
    write_date=lambda it: f"{it.year}年{it.month}月{it.day}日",
    money_step=Decimal(1),
    questions="""
所有记录的报销金额加起来是多少？ | sum money
销售部的报销金额一共多少钱 | sum money; a=销售部
3月份的报销总额是多少？ | sum money; month=3
研发部去上海一共出差了多少天？ | sum n; a=研发部; b=上海
去北京和广州的费用加在一起有多少？ | sum money; b=北京,广州
还有几笔在待审核？ | count; c=待审核
金额超过1万元的有多少笔？ | count; money>10000
2024年4月10日到8月20日（含首尾两天）有多少条记录？ | count; date>=2024-04-10; date<=2024-08-20
市场部没被驳回的报销有几笔 | count; a=市场部; c!=已驳回
出差不到五天的记录有多少条？ | count; n<5
去成都平均每笔报销多少钱？ | mean money; b=成都
财务部或人事部的记录，平均出差天数是多少？ | mean n; a=财务部,人事部
已通过的报销里最小的一笔是多少钱？ | min money; c=已通过
十月最大的一笔报销是多少元 | max money; month=10
除了北京，单次出差最长是几天？ | max n; b!=北京
只看已通过的，哪个城市的报销总额最高？ | top 1 b money; c=已通过
报销总额排前三的部门是哪些？ | top 3 a money
有多少个不同的员工去过上海？ | distinct key; b=上海
工号E1002是哪个部门的？ | cell a; key=E1002
E1003的报销金额是多少 | cell money; key=E1003
研发部员工的平均年龄是多少？ | none
去深圳平均每笔报销多少钱？ | none
报销金额的中位数是多少？ | median money
""",
)

DELIVERIES = Subject(
    language="en",
    file_name="deliveries.csv",
    columns={"key": "Account", "a": "Driver", "b": "Depot", "c": "Vehicle"}
    | {"date": "Delivered On", "money": "Fee", "n": "Miles"},
    categories={
        "a": ("Maria", "Tom", "Priya", "Owen", "Grace"),
        "b": ("Denver", "Austin", "Portland", "Chicago"),
        "c": ("Van", "Truck", "Car"),
    },
    key_prefix="AC-",
    money_range=(15, 2200),
    largest_n=400,
    write_money=lambda it: f"${it:,.2f}",
    write_date=lambda it: f"{it.day} {MONTHS[it.month - 1]} {it.year}",
    questions="""
Give me the combined mileage of every delivery. | sum n
how far did priya drive in all | sum n; a=Priya
I need the sum of the fees for trucks out of Denver. | sum money; c=Truck; b=Denver
Fees charged during September, all told? | sum money; month=9
What did we charge overall for deliveries from 5 Feb to 25 May 2024, counting both days?
    | sum money; date>=2024-02-05; date<=2024-05-25
Count Owen's deliveries. | count; a=Owen
count the trips longer than 250 miles made by vans | count; n>250; c=Van
Tell me how many deliveries cost $1,200 or less. | count; money<=1200
How often did either Tom or Grace make a delivery? | count; a=Tom,Grace
deliveries before 1 July 2024 by anyone other than Maria - how many?
    | count; date<2024-07-01; a!=Maria
On average, what does a delivery from the Austin depot cost? | mean money; b=Austin
Mean distance per trip for everything except trucks | mean n; c!=Truck
How short was the shortest trip in April? | min n; month=4
lowest fee at either portland or chicago | min money; b=Portland,Chicago
What's the most we ever charged for one delivery under 100 miles? | max money; n<100
Who drove the most miles overall in cars? | top 1 a n; c=Car
List the three depots that took the most in fees, biggest first. | top 3 b money
Tell me the number of unique accounts Maria delivered to. | distinct key; a=Maria
Who was the driver for account AC-1001? | cell a; key=AC-1001
Look up the miles for AC-1003. | cell n; key=AC-1003
How many gallons of fuel did the vans use? | none
Tell me the highest fee at the Seattle depot. | none
What percentage of the deliveries went by truck? | share; c=Truck
""",
)

VEREIN = Subject(
    language="de",
    file_name="mitglieder.csv",
    columns={"key": "Familiennummer", "a": "Sportart", "b": "Wohnort", "c": "Status"}
    | {"date": "Eintritt", "money": "Jahresbeitrag", "n": "Helferstunden"},
    categories={
        "a": ("Fußball", "Tennis", "Schwimmen", "Rudern", "Turnen"),
        "b": ("Köln", "Bonn", "Düsseldorf", "Aachen"),
        "c": ("aktiv", "passiv", "ausgetreten"),
    },
    key_prefix="F-",
    money_range=(40, 1500),
    largest_n=80,
    write_money=lambda it: f"{it:,.2f} €".translate(GERMAN_MARKS),
    write_date=lambda it: f"{it:%d.%m.%Y}",
    questions="""
Auf wie viele Helferstunden kommen alle miteinander? | sum n
Was bringen die Jahresbeiträge beim Tennis ein? | sum money; a=Tennis
Rechne bitte die Beiträge der aktiven Mitglieder aus Bonn zusammen. | sum money; c=aktiv; b=Bonn
helferstunden gesamt für alle, die nicht in köln wohnen | sum n; b!=Köln
Zähl mal die passiven Mitglieder. | count; c=passiv
Wieviele Leute sind im März eingetreten? | count; month=3
Wie groß ist die Zahl der Mitglieder, die rudern oder schwimmen? | count; a=Rudern,Schwimmen
Ich möchte wissen, wie viele Düsseldorfer mindestens 30 Helferstunden haben.
    | count; b=Düsseldorf; n>=30
Zahl der Eintritte zwischen dem 10. Juni und dem 20. Oktober 2024, beide Tage mitgezählt
    | count; date>=2024-06-10; date<=2024-10-20
wieviele zahlen höchstens 1.100,00 € im jahr | count; money<=1100
Welchen Beitrag zahlen die Fußballer durchschnittlich? | mean money; a=Fußball
Mittelwert der Helferstunden ohne die Ausgetretenen | mean n; c!=ausgetreten
niedrigster jahresbeitrag in aachen | min money; b=Aachen
Wo liegt das Maximum der Helferstunden bei Leuten aus Bonn oder Köln? | max n; b=Bonn,Köln
Zeig mir den größten Beitrag unter den Eintritten nach dem 31.08.2024.
    | max money; date>2024-08-31
In welchem Ort kommen bei den Aktiven die meisten Helferstunden zusammen? | top 1 b n; c=aktiv
Top 3 Sportarten nach Beitragssumme | top 3 a money
Wie viele unterschiedliche Familiennummern kommen beim Turnen vor? | distinct key; a=Turnen
Wo wohnt das Mitglied mit der Familiennummer F-1002? | cell b; key=F-1002
Sag mir die Helferstunden von F-1001. | cell n; key=F-1001
Wie alt sind die Ruderer durchschnittlich? | none
höchster jahresbeitrag beim handball | none
Berechne die Standardabweichung der Jahresbeiträge. | none
""",
)

ENERGY = Subject(
    language="zh",
    file_name="用电记录.csv",
    columns={"date": "抄表日期", "key": "户号", "a": "小区", "b": "用户类型", "c": "缴费方式"}
    | {"n": "用电量", "money": "电费"},
    categories={
        "a": ("阳光花园", "翠湖苑", "金桂园", "滨江新城", "梧桐里"),
        "b": ("居民", "商铺", "办公室"),
        "c": ("微信", "支付宝", "现金", "银行卡"),
    },
    key_prefix="D",
    money_range=(30, 2500),
    largest_n=3000,
    write_money=lambda it: f"¥{it:,.2f}",
    write_date=lambda it: f"{it.year}年{it.month}月{it.day}日",
    questions="""
总共用了多少度电 | sum n
帮我算一下翠湖苑的电费合计 | sum money; a=翠湖苑
商铺用微信交的电费总计多少？ | sum money; b=商铺; c=微信
七月抄表的用电量合计是几度？ | sum n; month=7
不算居民，其余用户的电费总和是？ | sum money; b!=居民
用现金缴费的有多少次？ | count; c=现金
统计一下用电量高于2000度的记录数 | count; n>2000
数一数金桂园电费低于1,500元的记录 | count; a=金桂园; money<1500
从2024年5月5日起至9月15日止，包括这两天，抄了几次表？ | count; date>=2024-05-05; date<=2024-09-15
用支付宝或者银行卡付的共几次 | count; c=支付宝,银行卡
办公室每次抄表的电费均值是？ | mean money; b=办公室
求阳光花园非商铺记录的用电量平均值 | mean n; a=阳光花园; b!=商铺
想知道12月电费的最低值 | min money; month=12
滨江新城和梧桐里的所有记录中，用电量的最大值是？ | max n; a=滨江新城,梧桐里
用电量不超过一千度的记录中，电费最贵要多少？ | max money; n<=1000
居民累计用电最多的是哪个小区？ | top 1 a n; b=居民
按电费合计从高到低，列出前3种缴费方式 | top 3 c money
商铺的户号去重后有几个？ | distinct key; b=商铺
查一下户号D1001在哪个小区 | cell a; key=D1001
D1002这户用了几度电？ | cell n; key=D1002
金桂园的水费合计多少？ | none
帮我查紫竹苑用电量的最大值 | none
商铺的电费占全部电费的百分之几？ | share money; b=商铺
""",
)

HALVES = {"tune": (ORDERS, HAUSHALT, EXPENSES), "held-out": (DELIVERIES, VEREIN, ENERGY)}


class UnclearError(Exception):
    """The rows give a question no clear answer, so other rows must be drawn."""


def draw_row(subject: Subject, index: int, chance: random.Random) -> Row:
    """Returns a random row. The keys 1001 to 1003 occur once, and the others may repeat."""
    low, high = (int(it / subject.money_step) for it in subject.money_range)
    key = 1001 + index if index < 3 else 1004 + chance.randrange(index)
    day = chance.choice(DAYS)
    return {role: chance.choice(values) for role, values in subject.categories.items()} | {
        "key": f"{subject.key_prefix}{key}",
        "date": day,
        "month": str(day.month),
        "money": chance.randint(low, high) * subject.money_step,
        "n": chance.randint(1, subject.largest_n),
    }


def select(rows: list[Row], condition: str) -> list[Row]:
    """Returns the rows that meet one condition of a recipe."""
    role, sign, text = re.split("([!<>]?=|[<>])", condition)
    if sign in COMPARISONS:
        bound = datetime.date.fromisoformat(text) if role == "date" else Decimal(text)
        return [it for it in rows if COMPARISONS[sign](it[role], bound)]
    values = text.split(",")
    return [it for it in rows if (it[role] in values) == (sign == "=")]


def plain(number: Decimal | int) -> str:
    """Returns the number rounded to 2 decimals, without trailing zeros."""
    if number % CENT == CENT / 2:
        raise UnclearError("the rounding could go either way")
    return f"{Decimal(number):.2f}".rstrip("0").rstrip(".")


def leaders(rows: list[Row], wanted: int, group: str, role: str) -> list[str]:
    """Returns the groups with the highest totals, highest first."""
    totals: dict[str, Decimal] = defaultdict(Decimal)
    for row in rows:
        totals[row[group]] += row[role]
    ranked = sorted(totals, key=totals.__getitem__, reverse=True)
    if len({totals[it] for it in ranked[: wanted + 1]}) <= wanted:
        raise UnclearError("the groups tie or are too few")
    return ranked[:wanted]


def solve(rows: list[Row], recipe: str) -> list[str] | None:
    """Returns the answer that the recipe gives for these rows."""
    if recipe == "none":
        return None
    calculation, *conditions = recipe.split("; ")
    everything = rows
    for condition in conditions:
        kept = select(rows, condition)
        if len(kept) in (0, len(rows)):
            raise UnclearError("a condition keeps no rows or all rows")
        rows = kept
    kind, *roles = calculation.split()
    if kind == "count":
        return [str(len(rows))]
    if kind == "share":
        part, whole = (sum(r[roles[0]] if roles else 1 for r in it) for it in (rows, everything))
        return [f"{part / whole:.4f}"]
    if kind == "top":
        return leaders(rows, int(roles[0]), roles[1], roles[2])
    return measure(kind, [it[roles[0]] for it in rows])


def measure(kind: str, values: list[Any]) -> list[str]:
    """Returns the answer of a calculation on one column."""
    if kind == "median":
        return [str(statistics.median(values))]
    if kind == "distinct":
        return [str(len(set(values)))]
    if kind == "cell":
        (value,) = values
        return [value if isinstance(value, str) else plain(value)]
    if kind == "mean":
        return [plain(Decimal(sum(values)) / len(values))]
    return [plain(min(values) if kind == "min" else max(values) if kind == "max" else sum(values))]


def write_table(subject: Subject, rows: list[Row]) -> str:
    """Returns the rows as CSV text, with cells written in the way of the subject's language."""
    text = io.StringIO()
    delimiter = ";" if subject.language == "de" else ","
    writer = csv.writer(text, delimiter=delimiter, lineterminator="\n")
    writer.writerow(subject.columns.values())
    dates = {it: subject.write_date(it) for it in DAYS}
    for row in rows:
        cells = row | {"money": subject.write_money(row["money"]), "date": dates[row["date"]]}
        writer.writerow(cells[it] for it in subject.columns)
    return text.getvalue()


def cases_of(subject: Subject, half: str, rows: int) -> list[Case]:
    """Draws tables until one gives every question a clear answer, and returns its cases."""
    asked = [it.split(" | ") for it in subject.questions.replace("\n    ", " ").strip().split("\n")]
    chance = random.Random(subject.file_name)
    for _ in range(10_000):
        drawn: list[Row] = []
        try:
            # Most draws fail on the first rows, where trying again costs little.
            for size in sorted({FEWEST_ROWS, rows}):
                drawn += [draw_row(subject, it, chance) for it in range(len(drawn), size)]
                answers = [solve(drawn, recipe) for _, recipe in asked]
        except UnclearError:
            continue
        chance.shuffle(drawn)
        about = (subject.language, subject.file_name, write_table(subject, drawn))
        return [
            Case(f"{half}-{subject.language}-{index + 1:02}", *about, question, answers[index])
            for index, (question, _) in enumerate(asked)
        ]
    raise RuntimeError(f"{subject.file_name}: no table gives every question a clear answer")


def cases(half: str, rows: int) -> list[Case]:
    """Returns the cases of "tune" or "held-out", always the same, on tables of so many rows."""
    if half not in HALVES or rows < FEWEST_ROWS:
        raise ValueError(f'expected "tune" or "held-out", and at least {FEWEST_ROWS} rows')
    return [it for subject in HALVES[half] for it in cases_of(subject, half, rows)]
