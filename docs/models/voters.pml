/* Remembered voters: whatever files the nodes start with, two partitions never both have quorum (docs/design/quorum.md).
 *
 * The model is of the rules, not of the code. Three nodes have had quorum together, and a reload may have added a
 * fourth; any of the three may have missed that. Each node then starts with the old file, the new file, or one that
 * lists only itself, and may reload it. The network falls into any two parts.
 *
 * Each rule can be left out, and the check must then find a violation (tests/models.py):
 *   NO_RECORD  a partition goes by its files alone
 *   ANY_RELOAD  a reload changes the record although the partition has no quorum
 */
#define OLD 7
#define NEW 15
#define IN(set, i) (((set) >> (i)) & 1)
#define SIZE(set) (IN(set, 0) + IN(set, 1) + IN(set, 2) + IN(set, 3))
#define MAJORITY(part, list) (2 * SIZE((part) & (list)) > SIZE(list))

byte file[4], record[4], age[4]; /* A higher `age` is a newer record. */
byte side, part, n, newest, remembered, quorums;
bool quorate, differs;

inline judge() {
  quorate = part != 0; differs = true; newest = 0; remembered = 0;
  for (n : 0 .. 3) {
    if
    :: IN(part, n) && age[n] > newest -> newest = age[n]; remembered = record[n]
    :: else
    fi
  }
  for (n : 0 .. 3) {
    if
    :: IN(part, n) -> quorate = quorate && (part & file[n]) == part && MAJORITY(part, file[n]);
       differs = differs && file[n] != remembered
    :: else
    fi
  }
#ifndef NO_RECORD
  quorate = quorate && (!differs || MAJORITY(part, remembered));
#endif
  quorums = quorums + quorate
}

init {
  for (n : 0 .. 3) {
    if
    :: n < 3 -> record[n] = OLD; age[n] = 1
    :: record[n] = NEW; age[n] = 2
    fi;
    if
    :: n < 3 -> file[n] = OLD
    :: file[n] = NEW
    :: file[n] = 1 << n
    fi;
#ifdef ANY_RELOAD
    if
    :: record[n] = file[n]; age[n] = 3
    :: skip
    fi
#endif
  }
  select (side : 0 .. 15);
  part = side; judge();
  part = NEW - side; judge();
  assert(quorums < 2)
}
