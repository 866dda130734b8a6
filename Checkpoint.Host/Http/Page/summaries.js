// The summaries of all hosts, and the rates that follow from two of them.
/* global FRESH, READINGS_MAX, PERIOD, quantile, isFromBeforeLoss */

const histories = new Map(); // By address: the recent summaries of one run of that host, the oldest first.

const sumOf = (items, figure = item => item) => items.reduce((sum, item) => sum + figure(item), 0);

/** A summary can come twice, from its own host and through another one. One that follows another too closely would give a noisy rate. */
function keepSummaries({ summaries, callBounds }) {
  for (const summary of summaries) {
    if (isFromBeforeLoss(summary)) continue;
    const isRecent = old => old.uid === summary.uid && summary.time - old.time < READINGS_MAX * PERIOD;
    const history = (histories.get(summary.address) ?? []).filter(isRecent);
    if (!history.length || summary.time - history.at(-1).time > PERIOD / 2) history.push({ ...summary, callBounds, receivedAt: Date.now() });
    histories.set(summary.address, history);
  }
  for (const address of histories.keys()) if (!summaryOf(address)) histories.delete(address);
}

/** Undefined if the host has not reported lately. */
function summaryOf(address) {
  const newest = histories.get(address)?.at(-1);
  return Date.now() - newest?.receivedAt < FRESH ? newest : undefined;
}

/** For each host that reports, its newest summary and one that is at most so many steps older. None until all have two, or a sum would be too low. */
function intervalsOf(hosts, steps = Infinity) {
  const reported = hosts.filter(host => summaryOf(host.address)).map(host => histories.get(host.address));
  if (reported.some(history => history.length < 2)) return [];
  return reported.map(history => ({ now: history.at(-1), before: history[Math.max(0, history.length - 1 - steps)] }));
}

/** The growth of a count per second, by each host's own clock. Undefined without intervals, because that is not a rate of 0. */
function rateOf(intervals, count) {
  const grownIn = ({ now, before }) => count(now) > count(before) ? count(now) - count(before) : 0;
  return intervals.length ? sumOf(intervals, one => grownIn(one) * 1000 / (one.now.time - one.before.time)) : undefined;
}

const callsOf = summary => sumOf(summary.calls);
const commandsOf = summary => summary.redis.commands;
const clientsOf = summary => summary.programs + summary.redis.connections;

/** The seconds within which that share of the calls was answered. The bounds of the buckets are milliseconds. */
function latencyOf(intervals, share) {
  const bounds = intervals[0]?.now.callBounds ?? [];
  const upTo = (summary, bucket) => sumOf(summary.calls.slice(0, bucket + 1));
  const countOf = bucket => sumOf(intervals, ({ now, before }) => upTo(now, bucket) - upTo(before, bucket));
  return quantile([...bounds, Infinity].map((bound, bucket) => [bound / 1000, countOf(bucket)]), share);
}

/** The newest first. A restarted host knows few of them, and not why it was gone, so the accounts of the others count first. */
function viewChangesOf(summaries) {
  const changes = new Map();
  for (const change of summaries.flatMap(summary => summary.views))
    if (!changes.get(change.number)?.isComplete) changes.set(change.number, change);
  return [...changes.values()].sort((one, other) => other.number - one.number);
}
