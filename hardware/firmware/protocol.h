/* The serial protocol. README.md has the line format and an example.
 *
 * A request is a tag (1 to 65535), a verb and its arguments, separated by single spaces. A line has at most 48 characters before
 * its line feed. The reply repeats the tag. Corrupt lines get no reply, and every request is safe to retry.
 *
 *   request             effect                                  answer
 *   set CHANNEL cut MS  cuts or renews, for 1 to 3600000 ms     as read CHANNEL
 *   set CHANNEL whole   heals                                   as read CHANNEL
 *   lease CHANNEL MS    renews a cut, but never creates one     as read CHANNEL, or: no whole
 *   read CHANNEL        reads the pin                           ok CHANNEL whole, or: ok CHANNEL cut ORIGIN MS-LEFT
 *   read                reads all channels                      ok, and whole or cut six times
 *   buttons             reads the debounced buttons             ok, and up or down six times
 *   identify            describes the device                    ok adrift-relay channels=6 reset=CAUSE damaged=LINES
 *   version             returns the version of the firmware     ok VERSION protocol=1
 *
 * ORIGIN is `host` if the computer made the cut, and `hand` if a button did. CAUSE is `power`, `brown-out`, `watchdog` or
 * `external` (the reset button, or opening the port). A rejection names its reason:
 *
 *   no request  The verb is unknown, or its arguments are wrong.
 *   no channel  The channel does not exist.
 *   no lease    The lease is too short or too long.
 *   no whole    The channel has no cut to renew.
 *   no pin      The pin does not have the level that was set, which indicates a short circuit.
 *
 * Unsolicited lines begin with `!` instead of a tag:
 *
 *   ! start adrift-relay VERSION reset=CAUSE   The firmware has started.
 *   ! healed CHANNEL lease                     A lease has expired.
 *   ! healed CHANNEL quiet                     The line was silent for 5 s.
 *   ! healed CHANNEL hand, ! cut CHANNEL hand  A button was pressed.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

void protocol_start(uint32_t now_ms);

/* Whether input waits that can be handled now. */
bool protocol_has_work(void);

/* Handles one request, if it is complete and there is room for its answer. */
void protocol_serve(uint32_t now_ms);

/* Whether no valid line has arrived for QUIET_MS. */
bool protocol_is_quiet(uint32_t now_ms);

/* Events, dropped if there is no room for them. `why` is lease, quiet or hand. */
void protocol_report_start(void);
void protocol_report_cut(uint8_t channel, const char *why);
void protocol_report_healed(uint8_t channel, const char *why);
