#include "answers/exam/table.h"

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
    .facts = R"(
What is the capital of {a}?
1 | France | Paris
1 | Japan | Tokyo
1 | Italy | Rome
1 | England | London
1 | Germany | Berlin
1 | Egypt | Cairo
1 | Norway | Oslo
1 | Canada | Ottawa
1 | Portugal | Lisbon
2 | Australia | Canberra
2 | Turkey | Ankara
2 | Nigeria | Abuja
2 | Morocco | Rabat
2 | Slovenia | Ljubljana
2 | Namibia | Windhoek
2 | Laos | Vientiane
2 | Paraguay | Asunción; Asuncion
3 | Eritrea | Asmara
3 | Suriname | Paramaribo
3 | Bhutan | Thimphu
3 | Belize | Belmopan
4 | Vanuatu | Vila
4 | the Comoros | Moroni
4 | Dominica | Roseau
4 | Nunavut | Iqaluit
4 | the Indian state of Mizoram | Aizawl
Which element has the chemical symbol {a}?
1 | O | oxygen
1 | H | hydrogen
1 | Fe | iron
1 | Na | sodium
1 | Au | gold
2 | K | potassium
2 | Pb | lead
2 | Hg | mercury
2 | W | tungsten; wolfram
2 | Sn | tin
3 | Sb | antimony
3 | Ta | tantalum
4 | Tm | thulium
4 | Pa | protactinium
What is the atomic number of {a}?
1 | carbon | 6; six
2 | iron | 26
3 | zinc | 30
4 | barium | 56
5 | osmium | 76
5 | samarium | 62
Who wrote {a}?
1 | "Romeo and Juliet" | Shakespeare
1 | the Harry Potter books | Rowling
1 | "Pride and Prejudice" | Austen
1 | "Oliver Twist" | Dickens
1 | "War and Peace" | Tolstoy; Tolstoi
2 | "Don Quixote" | Cervantes
2 | "Brave New World" | Huxley
2 | "Moby-Dick" | Melville
3 | "Madame Bovary" | Flaubert
3 | "Things Fall Apart" | Achebe
3 | "The Name of the Rose" | Eco
3 | "A Doll's House" | Ibsen
4 | "The Tin Drum" | Grass
4 | "The Master and Margarita" | Bulgakov
4 | "The Woman in White" | Collins
4 | "Snow Country" | Kawabata
5 | "Oblomov" | Goncharov
5 | "Effi Briest" | Fontane
5 | "Pedro Páramo" | Rulfo
5 | "Independent People" | Laxness
5 | "Zeno's Conscience" | Svevo
5 | "The Bridge on the Drina" | Andrić; Andric
6 | the novel "The Radetzky March" | Roth
6 | the novel "The Tartar Steppe" | Buzzati
6 | the novel "Hangover Square" | Hamilton
6 | the novel "The Makioka Sisters" | Tanizaki
6 | the novel "Season of Migration to the North" | Salih; Saleh
6 | the novel "A Canticle for Leibowitz" | Miller
6 | the novel "The Go-Between" | Hartley
6 | the novel "The Siege of Krishnapur" | Farrell
Who painted {a}?
1 | the Mona Lisa | Leonardo; Vinci
1 | "The Starry Night" | Gogh
1 | the ceiling of the Sistine Chapel | Michelangelo
2 | "Guernica" | Picasso
2 | "The Scream" | Munch
3 | "Girl with a Pearl Earring" | Vermeer
3 | "Las Meninas" | Velázquez; Velazquez; Velasquez
4 | "Nighthawks" | Hopper
4 | "The Raft of the Medusa" | Géricault; Gericault
5 | "The Ambassadors" of 1533 | Holbein
5 | the Isenheim Altarpiece | Grünewald; Grunewald
5 | "Barge Haulers on the Volga" | Repin
6 | "The Roses of Heliogabalus" | Tadema
6 | "The Ninth Wave" of 1850 | Aivazovsky; Aivazovski
6 | "Paris Street, Rainy Day" | Caillebotte
6 | "Isle of the Dead" of 1880 | Böcklin; Bocklin; Boecklin
Who composed {a}?
1 | the "Moonlight Sonata" | Beethoven
1 | "The Magic Flute" | Mozart
2 | "Swan Lake" | Tchaikovsky
2 | the violin concertos "The Four Seasons" | Vivaldi
3 | the opera "Carmen" | Bizet
3 | "The Rite of Spring" | Stravinsky
4 | the music for "Peer Gynt" | Grieg
4 | the suite "The Planets" | Holst
4 | "The Bartered Bride" | Smetana
5 | the opera "Jenůfa" | Janáček; Janacek
5 | the opera "Pagliacci" | Leoncavallo
5 | the opera "Lakmé" | Delibes
6 | the opera "La Gioconda" | Ponchielli
6 | the opera "Die tote Stadt" | Korngold
6 | the opera "Adriana Lecouvreur" | Cilea; Cilèa
6 | the "Concierto de Aranjuez" | Rodrigo
6 | the opera "King Roger" | Szymanowski
In which year {a}?
1 | did the Second World War end | 1945
1 | did people first land on the Moon | 1969
1 | did Columbus first reach America | 1492
1 | did the Titanic sink | 1912
2 | did the Berlin Wall fall | 1989
2 | was the Bastille stormed | 1789
2 | was the Battle of Hastings | 1066
2 | did the Ottomans take Constantinople | 1453
2 | was the Battle of Trafalgar | 1805
2 | was the Peace of Westphalia signed | 1648
3 | did the Suez Canal open | 1869
3 | was the Battle of Lepanto | 1571
3 | did an earthquake and a tsunami destroy Lisbon | 1755
4 | was the Battle of Poltava | 1709
4 | was the Treaty of Nerchinsk signed | 1689
4 | was the Battle of Manzikert | 1071
4 | was the Battle of Adwa | 1896
In which country is {a}?
1 | the Eiffel Tower | France
1 | the Great Wall | China
1 | the Taj Mahal | India
1 | the Great Pyramid of Giza | Egypt
1 | Machu Picchu | Peru
1 | the Acropolis | Greece
2 | Angkor Wat | Cambodia
2 | the rock city of Petra | Jordan
2 | Timbuktu | Mali
2 | Lake Balaton | Hungary
3 | the town of Lalibela | Ethiopia
3 | the lake Issyk-Kul | Kyrgyzstan; Kyrgyz
4 | the town of Chinguetti | Mauritania
4 | the ancient city of Merv | Turkmenistan
Which river flows through {a}?
1 | Cairo | Nile
1 | London | Thames
1 | Paris | Seine
2 | Budapest | Danube
2 | Rome | Tiber
3 | Baghdad | Tigris
3 | Florence | Arno
4 | Warsaw | Vistula; Wisła; Wisla
4 | Dublin | Liffey
5 | Verona | Adige
5 | Tbilisi | Kura; Mtkvari
5 | Zaragoza | Ebro
6 | Sarajevo | Miljacka
6 | Murcia | Segura
6 | Tartu | Emajõgi; Emajogi
What is the currency of {a} called?
1 | the United States | dollar; USD
1 | Japan | yen; JPY
1 | India | rupee; INR
2 | Thailand | baht; THB
2 | South Africa | rand; ZAR
2 | Hungary | forint; HUF
2 | Malaysia | ringgit; MYR
3 | Ghana | cedi; GHS
3 | Guatemala | quetzal; GTQ
4 | Papua New Guinea | kina; PGK
4 | Madagascar | ariary; MGA
Who directed the film {a}?
1 | "Jurassic Park" | Spielberg
2 | "Pulp Fiction" | Tarantino
2 | "Psycho" of 1960 | Hitchcock
3 | "Seven Samurai" | Kurosawa
3 | "La Dolce Vita" | Fellini
4 | "Bicycle Thieves" | Sica
4 | "Tokyo Story" | Ozu
5 | "The Battle of Algiers" | Pontecorvo
5 | "The Wages of Fear" of 1953 | Clouzot
6 | "The Spirit of the Beehive" | Erice
6 | "Closely Watched Trains" | Menzel
6 | "Kind Hearts and Coronets" | Hamer
6 | "The Cranes Are Flying" | Kalatozov
6 | "Babette's Feast" | Axel
6 | "Woman in the Dunes" | Teshigahara
What is the SI unit of {a}?
1 | force | newton
2 | electrical resistance | ohm; Ω
2 | pressure | pascal
3 | capacitance | farad
4 | inductance | henry; henries
4 | magnetic flux | weber; Wb
5 | catalytic activity | katal; kat
{a}
1 | Which planet is called the Red Planet? | Mars
1 | Which is the largest planet of the solar system? | Jupiter
1 | How many days are in a week? | 7; seven
1 | How many months are in a year? | 12; twelve
1 | Which animal says "moo"? | cow; cattle
1 | Which insect makes honey? | bee; honeybee
1 | What colour is a ripe banana? | yellow
1 | Which organ pumps blood through the body? | heart
1 | Which day comes after Monday? | Tuesday
1 | What is frozen water called? | ice
1 | Which is the largest ocean? | Pacific
1 | Who was the first president of the United States? | Washington
1 | What is the opposite of "hot"? | cold
1 | Which language is spoken in most of Mexico? | Spanish
1 | Which is the highest mountain above sea level? | Everest
1 | How many legs does a spider have? | 8; eight
1 | Who developed the theory of relativity? | Einstein
1 | Which planet is closest to the Sun? | Mercury
1 | What is the hardest natural mineral? | diamond
1 | Which language is spoken in most of Brazil? | Portuguese
1 | Who was the first person to walk on the Moon? | Armstrong
1 | Which is the fastest land animal? | cheetah
1 | How many sides does a hexagon have? | 6; six
2 | Which organ makes insulin? | pancreas
2 | Who discovered penicillin? | Fleming
2 | Which gas makes up most of the air? | nitrogen
2 | Which is the longest bone of the human body? | femur; thigh; thighbone
2 | Who was the first person in space? | Gagarin
2 | Which is the largest moon of Saturn? | Titan
2 | Who is the Greek god of the sea? | Poseidon
2 | Which is the highest mountain in Africa? | Kilimanjaro
2 | Who created the programming language Python? | Rossum
2 | A lack of which vitamin causes scurvy? | C; ascorbic
3 | Which is the deepest lake in the world? | Baikal
3 | Which is the smallest bone of the human body? | stapes; stirrup
3 | Who first reached the South Pole? | Amundsen
3 | Which metal is made from bauxite? | aluminium; aluminum
3 | Which country won the first football World Cup? | Uruguay
3 | Which is the largest moon of Neptune? | Triton
3 | Which flower gives saffron? | crocus
3 | Who discovered the neutron? | Chadwick
3 | Which is the highest mountain in South America? | Aconcagua
3 | What is the official language of Iran? | Persian; Farsi
4 | Who founded the Mughal Empire? | Babur
4 | Who was the mother of Achilles? | Thetis
4 | Which mineral defines hardness 8 on the Mohs scale? | topaz
4 | Who discovered Pluto? | Tombaugh
4 | Which strait separates the two main islands of New Zealand? | Cook
4 | What is the official language of Andorra? | Catalan
4 | Who designed the Sydney Opera House? | Utzon
4 | Which is the largest moon of Uranus? | Titania
4 | What is the name of Odin's horse? | Sleipnir
4 | Who was the first secretary-general of the United Nations? | Lie
5 | Who discovered the dwarf planet Ceres? | Piazzi
5 | Which Roman emperor came directly before Trajan? | Nerva
5 | Which strait separates Java from Sumatra? | Sunda
5 | Who is the muse of astronomy? | Urania
5 | Which metal is made from the ore cassiterite? | tin
5 | What is the name of the fourth cranial nerve? | trochlear
5 | Which is the highest mountain in Iran? | Damavand
5 | Which is the brightest star of the constellation Aquila? | Altair
5 | Who founded the Sasanian Empire? | Ardashir
6 | Who discovered the element gallium? | Boisbaudran; Lecoq
6 | Who discovered the asteroid Vesta? | Olbers
6 | Who was the first president of Senegal? | Senghor
6 | Who designed the Opéra Bastille in Paris? | Ott
6 | Who created the programming language Forth? | Moore
6 | Which is the brightest star of the constellation Grus? | Alnair; Al Nair
6 | Who was the father of the Greek hero Diomedes? | Tydeus
6 | Which English king was the father of Æthelstan? | Edward
)",
    .options = R"(
1 | Which of these is a fruit? | apple; chair; hammer; shoe
1 | Which of these animals can fly? | eagle; cow; horse; pig
1 | What do people drink when they are thirsty? | water; sand; paper; glass
1 | What colour is fresh grass? | green; purple; black; pink
1 | Which of these lives in the sea? | shark; camel; rabbit; chicken
1 | What do we see with? | eyes; ears; knees; teeth
1 | Which season is the coldest? | winter; summer; spring; autumn
1 | What keeps you dry in the rain? | umbrella; spoon; pillow; candle
1 | Which of these is a musical instrument? | piano; carrot; towel; bucket
1 | Which animal is the largest? | elephant; mouse; cat; frog
1 | Where do people cook? | kitchen; garage; bedroom; cellar
1 | What gives the Earth daylight? | the Sun; the wind; the sea; the soil
1 | Which of these is a vehicle? | bus; banana; sofa; cloud
1 | Who treats sick people? | doctor; pilot; baker; painter
1 | What do you cut paper with? | scissors; socks; soap; bread
1 | Which animal barks? | dog; fish; duck; sheep
2 | Which gas do plants take in for photosynthesis? | carbon dioxide; helium; nitrogen; hydrogen
2 | Which of these animals is a mammal? | dolphin; trout; lizard; penguin
2 | Which material conducts electricity best? | copper; rubber; wood; glass
2 | What makes a dropped stone fall? | gravity; magnetism; friction; sunlight
2 | Which source of energy is renewable? | wind; coal; oil; natural gas
2 | Which instrument measures temperature? | thermometer; barometer; compass; ruler
2 | Which part of a plant takes water from the soil? | root; flower; leaf; fruit
2 | What does a tadpole grow into? | frog; snake; beetle; crab
2 | Sam left ice cream in the sun for an hour. What happened to it? | It melted; It froze; It grew; It caught fire
2 | Which organ do people breathe with? | lungs; liver; kidneys; stomach
2 | On which continent is Kenya? | Africa; Asia; Europe; South America
2 | Which word means nearly the same as "rapid"? | quick; heavy; quiet; narrow
2 | What is it called when a liquid turns into a gas? | evaporation; freezing; melting; condensation
2 | Which of these does a magnet attract? | iron nail; plastic cup; wool sock; paper bag
2 | Which animal eats only plants? | rabbit; wolf; lion; owl
2 | Which molecule carries the genes? | DNA; glucose; fat; water
3 | What causes day and night? | the Earth's rotation; the Earth's orbit around the Sun; the Moon's shadow; the tilt of the Earth's axis
3 | Which of these is a chemical change? | iron rusting; ice melting; glass breaking; sugar dissolving
3 | Which part of a cell makes most of its ATP? | mitochondrion; nucleus; ribosome; vacuole
3 | Which number is prime? | 29; 21; 27; 33
3 | Ann is taller than Bo, and Bo is taller than Cy. Di is shorter than Cy. Who is the shortest? | Di; Ann; Bo; Cy
3 | Demand for a good rises while its supply stays the same. What usually happens to its price? | It rises; It falls; It stays the same; It drops to zero
3 | Which kind of rock forms when lava cools? | igneous; sedimentary; metamorphic; limestone
3 | Through which of these can sound not travel? | vacuum; water; steel; air
3 | Which cells fight infections? | white blood cells; red blood cells; platelets; fat cells
3 | Which data structure works by "last in, first out"? | stack; queue; heap; hash table
3 | Which particle has a negative charge? | electron; proton; neutron; photon
3 | Which of these came first? | the Roman Empire; the Renaissance; the Crusades; the Industrial Revolution
3 | What is the main role of fungi in a forest? | breaking down dead matter; making oxygen; pollinating flowers; capturing sunlight
3 | Which liquid is acidic? | vinegar; pure water; soapy water; bleach
3 | Hand is to glove as foot is to what? | sock; toe; leg; hat
3 | Why do we see lightning before we hear thunder? | Light is faster than sound; Thunder starts later; Sound is faster than light; Clouds hold the sound back
4 | What is the main cause of the seasons? | the tilt of the Earth's axis; the changing distance from the Sun; the phases of the Moon; changes in the Sun's output
4 | In what do two isotopes of an element differ? | number of neutrons; number of protons; nuclear charge; atomic number
4 | Which fraction is the largest? | 4/5; 3/4; 2/3; 7/10
4 | Today is Friday. Which day is it in 10 days? | Monday; Sunday; Tuesday; Wednesday
4 | Which vessel carries blood rich in oxygen into the heart? | pulmonary vein; pulmonary artery; vena cava; aorta
4 | An astronaut flies from the Earth to the Moon. What is true there? | same mass, less weight; less mass, same weight; less mass, less weight; same mass, same weight
4 | Which radiation has the shortest wavelength? | X-rays; ultraviolet; microwaves; infrared
4 | How does the time of a binary search grow with the length of the list? | logarithmically; linearly; quadratically; not at all
4 | Two parents both have the genotype Tt. Which share of their offspring is expected to be tt? | 25%; 50%; 75%; 0%
4 | What does a catalyst do? | lowers the activation energy; shifts the equilibrium; raises the heat of reaction; increases the final yield
4 | Which measure does one extreme value change most? | mean; median; mode; interquartile range
4 | Who is my mother's brother's daughter? | my cousin; my niece; my aunt; my sister
4 | Which philosopher is known for the categorical imperative? | Kant; Hume; Mill; Locke
4 | What does a central bank usually do against high inflation? | raise interest rates; lower interest rates; buy government bonds; lower reserve requirements
4 | Which organ makes bile? | liver; gallbladder; pancreas; spleen
4 | Why does a metal spoon feel colder than a wooden one in the same room? | It conducts heat better; It has a lower temperature; It reflects more light; It holds less air
5 | A car doubles its speed. By which factor does its kinetic energy grow? | 4; 2; 8; 16
5 | If it rains, the street is wet. The street is not wet. What follows? | It is not raining; It is raining; It will rain soon; Nothing follows
5 | Two resistors of 6 and 3 ohms are in parallel. What is their total resistance in ohms? | 2; 9; 4.5; 18
5 | Which molecule has no dipole moment? | carbon tetrachloride; ammonia; water; sulfur dioxide
5 | Two fair dice are thrown. What is the probability that the sum is 9? | 1/9; 1/6; 1/12; 5/36
5 | Market interest rates rise. What happens to existing bonds with a fixed coupon? | Their price falls; Their price rises; Their coupon rises; Their face value falls
5 | In which phase of meiosis does crossing over occur? | prophase I; metaphase I; prophase II; anaphase II
5 | A price rises by 20% and then falls by 20%. How does it compare with the start? | 4% lower; the same; 4% higher; 2% lower
5 | What is a type I error? | rejecting a true null hypothesis; keeping a false null hypothesis; rejecting a false null hypothesis; keeping a true null hypothesis
5 | Which sorting algorithm takes O(n log n) even in the worst case? | heapsort; quicksort; insertion sort; bubble sort
5 | You face north, turn right, turn around, and turn right again. Where do you face? | north; south; east; west
5 | Which hormone raises the calcium level of the blood? | parathyroid hormone; calcitonin; insulin; aldosterone
5 | Which element has the highest first ionization energy? | nitrogen; oxygen; carbon; boron
5 | Ice floats in a full glass of fresh water and melts. What happens to the water level? | It stays the same; It rises; It falls; It first rises, then falls
5 | Which of these events came last? | the Congress of Vienna; the storming of the Bastille; the Battle of Austerlitz; the Peace of Utrecht
5 | What is the binary number 101101 in decimal? | 45; 43; 53; 37
6 | A pendulum is made nine times as long. What happens to its frequency? | It falls to a third; It triples; It falls to a ninth; It stays the same
6 | What is the oxidation state of sulfur in the thiosulfate ion, on average? | +2; +4; +6; -2
6 | What is the last digit of 7 to the power of 83? | 3; 7; 9; 1
6 | A 3 by 3 matrix has the determinant 5. What is the determinant of twice that matrix? | 40; 10; 20; 30
6 | No poets are pilots. Some pilots are cooks. What follows? | Some cooks are not poets; No cooks are poets; Some poets are not cooks; Some cooks are poets
6 | How many usable host addresses does an IPv4 subnet with the prefix /27 have? | 30; 32; 62; 14
6 | Which nerve is at risk when the shaft of the humerus breaks in the middle? | radial; ulnar; median; axillary
6 | What does a competitive inhibitor do to an enzyme? | raises Km, leaves Vmax; lowers Vmax, leaves Km; lowers both Km and Vmax; lowers Km, leaves Vmax
6 | Independent X and Y have the variances 4 and 9. What is the variance of 2X - Y? | 25; 7; 17; 13
6 | What is the shape of the molecule xenon tetrafluoride? | square planar; tetrahedral; seesaw; trigonal pyramidal
6 | A planet has twice the Earth's mass and twice its radius. How strong is gravity on its surface? | half the Earth's; the same as the Earth's; twice the Earth's; a quarter of the Earth's
6 | Under which operation are context-free languages not closed? | intersection; union; concatenation; reversal
6 | The day before yesterday was two days after Saturday. Which day is tomorrow? | Thursday; Wednesday; Tuesday; Friday
6 | One in 100 people has a recessive trait. Under Hardy-Weinberg, which share are heterozygous? | 18%; 10%; 2%; 9%
6 | How many different arrangements do the letters of LEVEL have? | 30; 60; 120; 20
6 | How many semitones does a major sixth span? | 9; 8; 7; 10
)",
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
