/* Fencing through shared disks: one target, one fencer, and time in ticks (docs/design/sbd.md).
 *
 * The model is of the rules, not of the code. It checks that no fencing succeeds while a service that the target ran
 * when the fencing began is still running. Every step but the tick may be delayed for ever, so disks are lost and hang,
 * and daemons stand still, without being modelled. What the ring promises is taken as given: a probe returns only in a
 * view that all of its members still have, and where quorum is unambiguous, only one partition has it at a time.
 *
 * One of three worlds is chosen at the start, which keeps the states few. Each rule can be left out, and the check must
 * then find a violation (tests/models.py):
 *   NO_WAIT  the fencer reports success as soon as the message is written
 *   ONE_TIMEOUT  it waits for one hardware timeout, although a daemon that is killed feeds the watchdog once more
 *   MINORITY_WRITE  a message on one of three disks is enough
 *   MINORITY_READ  one of three disks is enough for the target
 *   LATE_READ  a read counts from its end, however long it has hung
 *   RESTART_CLEARS  a daemon clears its slot although the host has not booted
 *   RESTART_FEEDS  a daemon opens the watchdog before it has read its slot
 *   NO_PROBATION  a disk that is cleared while services run counts at once
 *   NO_RETIRING  a daemon that leaves services running disarms the watchdog and keeps its slot
 *   NO_READ_BACK  the fencer does not look at the slot again after it has written the message
 *   MEMBER_IS_OK  the fencing of a member succeeds although it stays a member
 *   FROM_WRITE  the wait does not begin anew with each view
 *   ANY_FENCER  a fencer without quorum may succeed
 *   ANY_QUORUM  with two_node, quorum is enough to live without disks
 *   ANY_SHUTDOWN  a node that has shut down is excused although it can regain quorum alone
 */
#define LEASE 1     /* The watchdog is fed for so long after the start of a read, or after a probe was sent. */
#define HARDWARE 2
#if defined(NO_WAIT)
#define WAIT 0
#elif defined(ONE_TIMEOUT)
#define WAIT (LEASE + HARDWARE)
#else
#define WAIT (LEASE + 2 * HARDWARE)
#endif
#define OLD (LEASE + 1)

#define THREE_DISKS 0  /* Majorities, boots, and disks that appear late. */
#define ONE_DISK 1     /* Hanging reads, restarts, and daemons that leave services running. */
#define NO_DISK 2      /* The target cannot read its disk, and lives by the ring. */
byte world;
#define DISKS (world == THREE_DISKS -> 3 : 1)

/* The disks. */
bool message[3], retired;

/* The target. */
bool runs;         /* Services. */
bool daemon;
bool started;      /* It has armed its watchdog since the boot. */
bool first;        /* This daemon is the first since the boot. */
bool doomed;       /* It has read a message. */
bool feeds;        /* This daemon has the watchdog open. */
byte dog;          /* Ticks until the reset. 0: disarmed. */
byte age[3];       /* Of the last read that found no message, up to OLD. */
byte ring_age;     /* Of the last probe that has proved something. */
bool unproven;     /* Disk 0 was not read as clear before the start. */
bool wiped;        /* It has been cleared since. */
byte rested;       /* Ticks since then, up to 1, */
byte others;       /* and which other disks were read after that. */
byte reading;      /* A read under way: 1 has found no message, */
byte reading_age;  /* so long ago. */
byte leaving;      /* 1: the slot is retired. */

/* The ring. */
bool two_node, wait_for_all;
bool together;      /* Target and fencer are in one view. */
byte quorum;        /* While they are apart and quorum is unambiguous: who has it. */
#define NOBODY 0
#define TARGET 1
#define FENCER 2
bool fencer_down;   /* Its daemon has shut down cleanly, */
bool excused;       /* as the target remembers. */
bool fencer_waits;  /* It has started again, and has no quorum before it meets the target. */

/* The fencer. It uses disks 0 and 1; the target's disks are alike except for disk 0, which is the worst case. */
#define IDLE 0
#define WRITING 1
#define READING_BACK 2
#define WAITING 3
byte phase, written, waited;
bool old;  /* What the target ran when the fencing began still runs. */

byte d;

#define COUNTS(n) (age[n] <= LEASE)
#ifdef MINORITY_READ
#define BY_DISKS (COUNTS(0) + COUNTS(1) + COUNTS(2) >= 1)
#else
#define BY_DISKS (2 * (COUNTS(0) + COUNTS(1) + COUNTS(2)) > DISKS)
#endif
#define MAY_FEED (daemon && !doomed && (BY_DISKS || ring_age <= LEASE))
#ifdef MINORITY_WRITE
#define ENOUGH 1
#else
#define ENOUGH (world == THREE_DISKS -> 2 : 1)
#endif
#ifdef ANY_FENCER
#define CONCLUSIVE true
#else
#define CONCLUSIVE (two_node -> !fencer_waits : quorum == FENCER)
#endif

inline end_daemon() {
  daemon = false; first = false; doomed = false; feeds = false; reading = 0; reading_age = 0; leaving = 0;
  age[0] = OLD; age[1] = OLD; age[2] = OLD; ring_age = OLD; excused = false; wiped = false; rested = 0; others = 0
}

inline reset() {
  end_daemon(); runs = false; old = false; dog = 0; started = false; unproven = false; together = false
}

inline new_view() {
#ifndef FROM_WRITE
  waited = 0
#else
  skip
#endif
}

inline leave_view() {
  if
  :: together -> together = false; new_view()
  :: else
  fi
}

/* A whole read of disk d. */
inline read() {
  if
  :: message[d] && (!started
#ifdef RESTART_CLEARS
                    || !feeds
#endif
                   ) -> message[d] = false
  :: message[d] && started && d == 0 && unproven && first && !wiped -> message[0] = false; wiped = true
  :: message[d] && started && !(d == 0 && unproven && first && !wiped) -> doomed = true
  :: !message[d] ->
     if
#ifndef NO_PROBATION
     :: d == 0 && unproven && (wiped || !first) && others != 6 -> wiped = true
#endif
     :: else -> age[d] = 0; unproven = unproven && d != 0
     fi;
     if
     :: d != 0 && rested == 1 -> others = others | (1 << d)
     :: else
     fi
  fi;
  d = 0
}

active proctype everything() {
  atomic {
    if
    :: world = THREE_DISKS
    :: world = ONE_DISK
    :: world = NO_DISK; if :: skip :: two_node = true :: two_node = true; wait_for_all = true fi
    fi;
    end_daemon();
    if
    :: world == NO_DISK -> daemon = true; started = true; feeds = true; runs = true; together = true; dog = HARDWARE
    :: else -> if :: message[0] = true :: skip fi; quorum = FENCER
    fi
  }
  do
  /* Time. */
  :: d_step {
       for (d : 0 .. 2) { age[d] = age[d] + (age[d] < OLD) }
       d = 0;
       ring_age = ring_age + (ring_age < OLD);
       reading_age = reading_age + (reading != 0 && reading_age < OLD);
       rested = wiped;
       waited = waited + (phase == WAITING && waited < WAIT);
       if
       :: dog == 1 -> reset()
       :: dog > 1 -> dog--
       :: else
       fi }

  /* The target's daemon. */
  :: d_step { world != NO_DISK && !daemon -> daemon = true; first = !started }
  :: d_step { daemon -> dog = (feeds -> HARDWARE : dog); end_daemon(); leave_view() }
  :: d_step { MAY_FEED && feeds -> dog = HARDWARE }
  :: d_step { (MAY_FEED
#ifdef RESTART_FEEDS
               || (daemon && started)
#endif
              ) && !feeds ->
       unproven = (started -> unproven : world == THREE_DISKS && !COUNTS(0));
       feeds = true; started = true; dog = HARDWARE }
  :: d_step { feeds && phase == IDLE -> runs = true }
  :: atomic { world == THREE_DISKS && daemon -> if :: d = 0 :: d = 1 :: d = 2 fi; d_step { read() } }
  :: d_step { world == ONE_DISK && daemon && reading == 0 && message[0] -> read() }
  :: d_step { world == ONE_DISK && daemon && reading == 0 && !message[0] -> reading = 1 }
  :: d_step { reading == 1 ->
#ifndef LATE_READ
       age[0] = reading_age;
#else
       age[0] = 0;
#endif
       reading = 0; reading_age = 0 }

  /* It ends while services run: it retires its slot, reads it once more, and disarms. The next one arms, and then
   * takes the slot back. */
  :: d_step { world == ONE_DISK && feeds && leaving == 0 ->
#ifndef NO_RETIRING
       retired = true;
#endif
       leaving = 1 }
  :: d_step { leaving == 1 && !doomed && !message[0] -> dog = 0; end_daemon() }
  :: d_step { feeds && leaving == 0 && retired -> retired = false }

  /* The ring. */
  :: d_step { world == NO_DISK && daemon && !together && !fencer_down ->
       together = true; quorum = NOBODY; excused = false; fencer_waits = false; new_view() }
  :: atomic { world == NO_DISK -> if :: d = NOBODY :: d = TARGET :: d = FENCER fi;
       d_step {
         if
         :: together || (!two_node && quorum != d) -> together = false; quorum = (two_node -> NOBODY : d); new_view()
         :: else
         fi;
         d = 0 } }
  :: d_step { together && two_node -> together = false; fencer_down = true; phase = IDLE; written = 0; waited = 0;
       old = false;
#ifdef ANY_SHUTDOWN
       excused = true
#else
       excused = wait_for_all
#endif
     }
  :: d_step { fencer_down -> fencer_down = false; fencer_waits = wait_for_all }
  :: d_step { world == NO_DISK && daemon && (together || (two_node -> excused : quorum == TARGET)
#ifdef ANY_QUORUM
                                            || two_node
#endif
                                           ) -> ring_age = 0 }

  /* The fencer. */
  :: d_step { phase == IDLE && !fencer_down && !retired && runs -> phase = WRITING; old = true }
  :: d_step { phase == WRITING -> message[written] = true; written++;
       if
       :: written == ENOUGH -> phase = READING_BACK; written = 0
       :: else
       fi }
  :: d_step { phase == READING_BACK ->
       if
#ifndef NO_READ_BACK
       :: retired || !message[written] -> phase = IDLE; written = 0; old = false
#endif
       :: else -> written++;
          if
          :: written == ENOUGH -> phase = WAITING; written = 0; waited = 0
          :: else
          fi
       fi }
  :: d_step { phase == WAITING && waited == WAIT &&
#ifdef MEMBER_IS_OK
              (together || CONCLUSIVE) ->
#else
              !together && CONCLUSIVE ->
#endif
       assert(!old);
       phase = IDLE; waited = 0 }
  od
}
