/* Two nodes that lose each other both have quorum, and both fence: exactly one ends up off.
 *
 * The model is of the rules in docs/reference/fencer.md, "Two nodes", and docs/design/controller.md,
 * "The fencing race of two nodes", without configured delays. Time is counted in
 * seconds from the moment at which the first of the nodes notices the loss. The other notices it up to a second later;
 * that second includes the time that a prompt request takes.
 * One node may stand still across the loss, either may ask late or lack a carrier, and one may have given an order
 * while both were members. If neither stands still, the devices may refuse each node's first orders.
 * A device acts up to 4 s after its order, and nobody can take an order back.
 *
 * Each rule can be left out, and the check must then find a violation (tests/models.py):
 *   NO_LEAD      the second node does not wait
 *   NO_YIELD     a first node that stood still goes at once
 *   NO_STARTS    a node that asks late goes at once, and not at its next start
 *   NO_EXPOSURE  a node does not wait for an order that the other gave while both were members
 *   ANY_REPEAT   a refused order is repeated at any time, and not at the node's next start
 */
#define HEAD_START 5
#define PERIOD (2 * HEAD_START)
#define DEVICE 4
#define NEVER 99
#define END 70

bool power[2];
byte noticed[2]; /* When its view without the other came. */
byte orders[2];  /* When it gives its order, if it has power then. */
byte acts[2];    /* When its order cuts the other's power. */
byte refusals[2]; /* How many more of its orders the device refuses. */
byte now, n, pause, late, earliest, time;
byte sleeper, early; /* Who stood still, and who has an order under way; 2: neither. */
bool unplugged;

inline plan_order() {
  orders[n] = noticed[n];
#ifndef NO_LEAD
  orders[n] = orders[n] + n * HEAD_START;
#endif
  earliest = noticed[n] + late;
#ifndef NO_YIELD
  if
  :: n == 0 && sleeper == 0 && earliest < noticed[n] + PERIOD -> earliest = noticed[n] + PERIOD
  :: else
  fi;
#endif
  if
  :: n == 0 && unplugged && earliest < noticed[n] + PERIOD -> earliest = noticed[n] + PERIOD
  :: else
  fi;
#ifndef NO_EXPOSURE
  if
  :: early == 1 - n && earliest < noticed[n] + HEAD_START -> earliest = noticed[n] + HEAD_START
  :: else
  fi;
#endif
  do
#ifdef NO_STARTS
  :: orders[n] < earliest -> orders[n] = earliest
#else
  :: orders[n] < earliest -> orders[n] = orders[n] + PERIOD
#endif
  :: else -> break
  od
}

active proctype world() {
  power[0] = true; power[1] = true;
  acts[0] = NEVER; acts[1] = NEVER;
  select (sleeper : 0 .. 2);
  select (early : 0 .. 2);
  if :: noticed[0] = 1 :: noticed[1] = 1 :: skip fi;
  for (n : 0 .. 1) {
    if
    :: sleeper == n -> select (pause : 1 .. 12); noticed[n] = noticed[n] + pause
    :: else
    fi;
    /* Only one of the nodes is disturbed in any of these ways. */
    if
    :: sleeper == 2 || sleeper == n -> select (late : 0 .. 12); if :: unplugged = true :: unplugged = false fi
    :: else -> late = 0; unplugged = false
    fi;
    d_step { plan_order(); pause = 0; late = 0; earliest = 0; unplugged = false }
  }
  if
  :: early < 2 -> select (time : 0 .. DEVICE); acts[early] = time; orders[early] = NEVER
  :: else
  fi;
  for (n : 0 .. 1) {
    if
    :: sleeper == 2 -> select (time : 0 .. 2); refusals[n] = time
    :: else
    fi
  }
  time = 0;
  d_step { sleeper = 0; early = 0; noticed[0] = 0; noticed[1] = 0 }
  for (now : 0 .. END) {
    /* What acts in this second does so before the orders of this second are given. */
    d_step {
      power[1] = power[1] && acts[0] > now;
      power[0] = power[0] && acts[1] > now
    }
    for (n : 0 .. 1) {
      if
      :: power[n] && orders[n] == now && refusals[n] > 0 ->
        refusals[n]--;
#ifdef ANY_REPEAT
        select (time : 1 .. PERIOD); orders[n] = now + time; time = 0
#else
        orders[n] = now + PERIOD
#endif
      :: power[n] && orders[n] == now && refusals[n] == 0 -> select (time : 1 .. DEVICE); acts[n] = now + time; time = 0
      :: else
      fi
    }
  }
  assert(power[0] != power[1])
}
