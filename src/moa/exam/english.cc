#include "moa/exam/english.h"

#include "moa/exam/language.h"

namespace murmur::moa::exam {

constinit const Language kEnglish{
    .number_only = "Answer with the number only.",
    .reason_first = "Work it out in a few short steps, then end with \"Answer:\" and the number.",
    .name_only = "Give only the answer.",
    .letter_only = "Answer with the letter of the right option.",
    .or_words = "or",
    .stories = R"(
plus | What is {a} + {b}?
apples | Tom has {a} apples and eats {b} of them. How many apples are left?
times | What is {a} times {b}?
birds | {a} birds sit in a tree, and {b} more join them. How many birds are in the tree now?
minus | What is {a} - {b}?
bags | There are {a} bags with {b} oranges in each. How many oranges are there in all?
boxes | A shop has {a} boxes with {b} pencils in each. How many pencils does it have?
bus | A bus carries {a} passengers. At a stop, {b} get off and {c} get on. How many passengers are on the bus now?
share | {b} friends share {a} nuts equally. How many nuts does each get?
sum | What is {a} + {b} + {c}?
precedence | What is {a} + {b} * {c}?
pages | A book has {a} pages. Mia has read {b} of them. How many pages has she still to read?
change | Lena buys {a} notebooks at ${b} each and {c} pens at ${d} each. She pays with $100. How many dollars does she get back?
discount | A jacket costs ${a}. The shop takes {b}% off, and then adds ${c} for delivery. How many dollars does the customer pay?
stamps | Ali has {a} stamps. Ben has {b} times as many as Ali. Cara has {c} fewer than Ben. How many stamps do the three have together?
eggs | A farmer collects {a} eggs a day for {b} days. {c} of the eggs break. She packs the rest in boxes of 6. How many boxes does she fill?
savings | Omar wants a bicycle that costs ${a}. He already has ${c} and saves ${b} each week. After how many weeks can he buy it?
equation | I multiply a number by {a} and then subtract {b}. The result is {c}. What is the number?
library | A library has {a} books and {d} tables. {b}% of the books are novels. One third of the other books are about history. {c} of the history books are on loan. How many history books are not on loan?
overtime | Rosa earns ${a} an hour for the first 40 hours of a week, and one and a half times as much for each further hour. This week she works {b} hours and pays ${c} in rent. How many dollars of this week's pay are left?
average | Ivan's average score in {a} tests is {b}. After one more test, his average in all the tests is {c}. What did he score in the last test?
tank | A tank is {d} metres high and holds {a} litres. It is one quarter full. A pipe adds {b} litres a minute, while a leak loses {c} litres a minute. After how many minutes is the tank full?
trip | A journey is {f} km long. Nina drives for {a} hours at {b} km/h, rests for {d} minutes, and drives the rest at {c} km/h. How many minutes does the whole journey take?
fence | A rectangular garden with {e} trees is {a} m wide, and its length is {b} m more than its width. It gets a fence all around, except for a gap of {c} m. A metre of fence costs ${d}. How many dollars does the fence cost?
tickets | A theatre sold {c} tickets for ${d} in all. An adult's ticket costs ${a} and a child's ticket costs ${b}. How many dollars did the children's tickets bring in?
fruit | A trader buys {a} kg of plums at ${b} a kg and pays ${f} for transport. {c}% of the plums rot. He sells three quarters of the good plums at ${d} a kg, and the other good plums at ${e} a kg. What is his profit in dollars?
purse | Eva spends one third of her money on a coat, then ${a} on lunch, and then one quarter of what is left on a book. Now she has ${b}. How many dollars did she have at first?
ages | A man is {a} times as old as his niece. In {b} years he will be {c} times as old as she will be then. What will the sum of their ages be {d} years from now?
chase | A truck leaves a town at {a} km/h. {c} minutes later, a car follows it from the same town at {b} km/h. How many km from the town does the car catch up with the truck?
marbles | Ada, Bob and Cem share {d} marbles in the ratio {a}:{b}:{c}. Then Cem gives {e} marbles to Ada, and Bob loses half of his. How many more marbles than Ada does Cem have now?
multiples | How many whole numbers from {a} to {b}, both included, are divisible by {c} or by {d}, but not by both?
crew | {a} workers can build a wall in {b} days. After {c} days of work, {d} of them leave. After another {e} days, {f} new workers join. All work at the same pace. How many days does the wall take from start to finish?
brine | A barrel holds {a} kg of brine with {b}% salt. One quarter of the brine is poured away. Then {c} kg of brine with {d}% salt is added. How many kg of pure water must now be added to bring the salt down to {e}%?
remainders | What is the smallest number above 110 that leaves remainder {a} when divided by 5, remainder {b} when divided by 7, and remainder {c} when divided by 9?
seats | A hall has {c} rows. The first row has {a} seats, and each row has {b} more seats than the one before. A seat costs ${e} in the first {d} rows and ${f} in the others. How many dollars does a full hall bring in?
coins | A box holds coins worth 2, 5 and 10 cents, {d} cents in all. There are {a} times as many 2-cent coins as 10-cent coins, and {b} fewer 5-cent coins than 2-cent coins. How many coins are in the box?
)",
    .facts = kEnglishFacts,
    .options = kEnglishOptions,
    .formats = R"(
word | Reply with the single word "{u}" and nothing else.
count | Count from {a} to {e}, with commas between the numbers. Write nothing else.
json | Write a JSON object in which "name" is "{u}" and "count" is the number {a}. Write nothing else.
thrice | Write the word "{u}" three times, joined by hyphens. Write nothing else.
countdown | Count down from {a} to {f}, with semicolons between the numbers. Write nothing else.
tags | Write the word "{u}" inside the HTML tag b, and then the word "{v}" inside the HTML tag i. Write nothing else.
sort | Sort {b}, {e}, {a}, {d}, {c} from largest to smallest, with the sign > between the numbers. Write nothing else.
reverse | Write these words in reverse order, with slashes between them: {u}, {v}, {w}, {x}, {y}. Write nothing else.
pairs | Stock: {u} {a}, {v} {b}, {w} {c}. For each item write twice its number, an equals sign and then its name. Put semicolons between the items. Write nothing else.
alternate | Words: {u}, {v}, {w}, {x}, {y}, {z}. Write only the second, the fourth and the sixth word, each in its own square brackets, with nothing between them. Write nothing else.
filter | Numbers: {b}, {e}, {d}, {g}, {a}, {f}, {c}. Drop the odd ones. Write the others from largest to smallest, each in its own round brackets, joined by plus signs. Write nothing else.
ranks | Points: {u} {d}, {v} {a}, {w} {b}, {x} {e}, {y} {c}. Write the three words with the most points, best first, each as its rank, a colon and the word, without its points. Put the sign # between them. Write nothing else.
)",
    .nouns =
        "apple; river; candle; tiger; window; garden; pencil; cloud; bridge; lemon; horse; "
        "mirror; island; button; forest; spoon; rocket; pillow; violin; carpet",
    .paragraphs = R"(
room | {a} works in room {r}.
phone | {a}'s phone number is {p}.
team | {a} is in team {t}.
team-room | Team {t} meets in room {r}.
code | The door code of room {r} is {c}.
swap | After this was written, {a} and {b} swapped teams.
room? | In which room does {a} work?
phone? | What is {a}'s phone number?
phone-in-room? | What is the phone number of the person who works in room {r}?
team-room? | In which room does {a}'s team meet?
code? | What is the door code of the room in which {a}'s team meets now?
)",
    .people = "Anna; Ben; Carla; David; Elena; Farid; Grace; Hugo; Irene; Kenji; Laura; Omar",
    .teams = "Falcon; Maple; Comet; Harbor; Tiger; Willow; Delta; Summit",
};

}  // namespace murmur::moa::exam
