/* The "on" that a reboot owes: no member resumes it after a partition with quorum has decided that the node stays off
 * (docs/reference/fencer.md, "Switching on again").
 *
 * The model is of the rules, not of the code. Four nodes form any views beside the target, and restart at any time.
 * Three of the five nodes have quorum. Three have heard of the debt.
 *
 * Each rule can be left out, and the check must then find a violation (tests/models.py):
 *   ANY_VIEW  a view without a majority resumes the debt
 *   NOT_STORED  a node forgets the decision when it restarts
 *   NOT_TOLD  the members of a new view do not tell each other of decisions
 */
#define IN(set, i) (((set) >> (i)) & 1)
#define SIZE(set) (IN(set, 0) + IN(set, 1) + IN(set, 2) + IN(set, 3))

byte knows_debt = 7, knows_off; /* Sets of nodes. */
byte view, n;
bool decided;

init {
  do
  :: atomic {
       select (view : 1 .. 15);
       knows_debt = knows_debt | ((knows_debt & view) != 0 -> view : 0);
#ifndef NOT_TOLD
       knows_off = knows_off | ((knows_off & view) != 0 -> view : 0)
#endif
     }
  :: atomic { SIZE(view) >= 3 -> decided = true; knows_off = knows_off | view }
  :: atomic {
       select (n : 0 .. 3);
#ifdef NOT_STORED
       knows_off = knows_off & ~(1 << n);
#endif
       view = 0; n = 0
     }
  :: atomic {
#ifndef ANY_VIEW
       SIZE(view) >= 3 &&
#endif
       (view & knows_debt & ~knows_off) != 0 -> assert(!decided)
     }
  od
}
