// The first screen: the cluster's health and totals, its hosts and links, and the changes of its view.
/* global $, NONE, put, rows, note, number, seconds, bytes, moment, sentence, counted */
/* global cluster, source, saidBy, originOf, nameOf, linkOf, goTo, isLost, showRedisTotals, readable */
/* global sumOf, summaryOf, intervalsOf, rateOf, latencyOf, callsOf, commandsOf, clientsOf, viewChangesOf */

const VIEWS_MAX = 16;
const ICON_COLOURS = { ready: "seagreen", degraded: "orange", unready: "orange", away: "crimson" };

let privateAlarms = []; // { kind, subject, text }. They need the secret.

const perSecond = rate => rate === undefined ? NONE : `${number(rate)} /s`;
const withNames = text => text.replace(/[\w.:[\]-]+:\d+/g, nameOf);
const namesOf = hosts => hosts.map(host => nameOf(host.address)).join(", ");
const summariesOf = hosts => hosts.flatMap(host => summaryOf(host.address) ?? []);
const allSummaries = () => summariesOf(cluster.hosts);
const allAlarms = () => allSummaries().flatMap(summary => summary.alarms);

/** A sentence that begins with a host keeps the case of its name. */
const alarmText = ({ text }) => /^\S+:\d/.test(text) ? `${withNames(text)}.` : withNames(sentence(text));

/** The unlocked page has texts that name the checkpoints. A name at their beginning keeps its case. */
function alarmTexts(alarm) {
  const named = privateAlarms.filter(one => one.kind === alarm.kind && (!alarm.subject || one.subject === alarm.subject));
  return named.length ? named.map(one => `${withNames(readable(one.text))}.`) : [alarmText(alarm)];
}

/** [class, words] */
function stateOf(host) {
  const summary = summaryOf(host.address);
  const direct = saidBy(originOf(host));
  const hasAlarm = kind => allAlarms().some(alarm => alarm.kind === kind && alarm.subject === host.address);
  if (hasAlarm("probation")) return ["warn", "on probation"];
  if (hasAlarm("host-slow")) return host.inView ? ["warn", "slow"] : ["down", "left as slow"];
  if (!direct) {
    if (isLost(host.address) && host.inView) return ["down", "not responding"];
    if (!saidBy(source)) return host.address === cluster.address ? ["down", "not responding"] : ["unknown", "unknown"];
    if (cluster.view === 0) return ["unknown", "unknown"];
    if (!host.inView) return host.linked && !host.missing ? ["warn", "not in the view"] : ["down", "missing"];
    if (!host.linked || host.silent) return ["down", "not responding"];
  }
  if (summary?.whyNotReady) return ["warn", "not ready"];
  if (direct) return direct.serving ? ["up", "serving"] : ["down", "not serving"];
  return ["up", summary ? "serving" : "up"];
}

function clusterTroubles() {
  const ofHosts = cluster.hosts.flatMap(host => {
    const [state, words] = stateOf(host);
    const trouble = state === "up" ? host.notReady : words;
    const hasAlarm = allAlarms().some(alarm => alarm.subject === host.address);
    return trouble && state !== "unknown" && !hasAlarm ? `${nameOf(host.address)}: ${trouble}.` : [];
  });

  // Every host reports a slow link or host, each with its own figures.
  const alarms = new Map(allAlarms().map(alarm => [`${alarm.kind} ${alarm.subject}`, alarmTexts(alarm).join(" ")]));
  return [...ofHosts, ...alarms.values(), ...cluster.journalAway ? ["The journal is unavailable."] : []];
}

/** [state, word, sentences] */
function clusterHealth() {
  if (!saidBy(source)) {
    const why = $("page").dataset.state === "away" ? "It does not answer, and the page keeps trying." : $("why").textContent;
    return ["away", "Unknown", `${$("host").textContent} does not report on the cluster. ${why}`];
  }
  const troubles = clusterTroubles().join(" ");
  const isServing = cluster.serving || allSummaries().some(summary => !summary.whyNotReady);
  if (!isServing && cluster.view === 0) return ["unready", "Unknown", `${$("host").textContent} is in no view, so open another host's page. ${troubles}`];
  if (!isServing) return ["away", "Not serving", `No host that this page reaches is serving. ${troubles}`];
  if (troubles) return ["degraded", "Degraded", troubles];
  return ["ready", "Healthy", cluster.hosts.length === 1 ? "The only host is up." : `All ${cluster.hosts.length} hosts are up.`];
}

function showHealth() {
  const [state, word, why] = clusterHealth();
  put($("health"), word);
  put($("troubles"), why);
  put($("mirrors"), (saidBy(source)?.mirrors ?? []).map(mirror => `Mirror ${mirror.name}: ${mirror.summary}.`).join(" "));
  document.title = `${word}: Checkpoint cluster at ${$("host").textContent}`;
  if ($("head").dataset.state === state) return;
  $("head").dataset.state = state;
  const circle = `<circle cx="4" cy="4" r="4" fill="${ICON_COLOURS[state]}"/>`;
  $("icon").href = `data:image/svg+xml,<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 8 8">${circle}</svg>`;
}

/** The hosts whose figures are added up. None until the first answer of another host, so that one host's zeros do not pass for the cluster's. */
function countedHosts() {
  const hosts = cluster?.hosts.filter(host => host.inView) ?? [];
  const isAwaited = host => host.linked && !host.silent && !isLost(host.address) && !summaryOf(host.address);
  return summariesOf(hosts).length === 1 && hosts.some(isAwaited) ? [] : hosts;
}

function showOverview() {
  showTotals();
  showHosts();
  showDelays();
  showViewChanges();
  showRedisTotals(summariesOf(countedHosts()), intervalsOf(countedHosts()));
}

function showTotals() {
  const summaries = summariesOf(countedHosts());
  const intervals = intervalsOf(countedHosts());
  const total = figure => summaries.length ? number(sumOf(summaries, figure)) : NONE;
  const up = cluster.hosts.filter(host => host.inView && ["up", "warn"].includes(stateOf(host)[0]));
  const shares = summaries.filter(summary => summary.bytesMax).map(summary => summary.bytesUsed / summary.bytesMax);
  put($("total-hosts"), saidBy(source) && up.length ? `${up.length} of ${cluster.hosts.length}` : NONE);
  put($("total-calls"), perSecond(rateOf(intervals, callsOf)));
  put($("total-p99"), seconds(latencyOf(intervals, .99)));
  put($("total-commands"), perSecond(rateOf(intervals, commandsOf)));
  put($("total-clients"), total(clientsOf));
  put($("total-blocked"), total(summary => summary.redis.blocked));
  put($("total-refused"), total(summary => summary.redis.refused));
  put($("total-memory"), shares.length ? `${Math.round(100 * Math.max(...shares))} %` : NONE);

  const lacking = cluster.hosts.filter(host => host.inView && !summaryOf(host.address));
  $("head").classList.toggle("is-partial", lacking.length > 0 && intervals.length > 0);
  put($("lacking"), lacking.length ? `The page lacks the figures, alarms and view changes of ${namesOf(lacking)}.` : "");
}

function recordTotals() {
  const intervals = intervalsOf(countedHosts(), 1);
  note("cluster calls", Date.now(), rateOf(intervals, callsOf));
  note("cluster commands", Date.now(), rateOf(intervals, commandsOf));
  note("cluster faults", Date.now(), rateOf(intervals, summary => summary.failedCalls));
}

function showHosts() {
  const hosts = new Map(cluster.hosts.map(host => [host.address, host]));
  rows($("nodes"), "node", [...hosts.keys()], (address, row) => {
    const host = hosts.get(address);
    const [colour, state] = stateOf(host);
    const summary = summaryOf(address);
    const intervals = intervalsOf([host]);
    const button = row.querySelector("button");
    button.disabled = !saidBy(originOf(host));
    button.title = button.disabled ? "This browser cannot reach its page." : "Show its details below.";
    button.setAttribute("aria-pressed", originOf(host) === source);
    button.onclick = () => goTo(host);
    row.querySelector("[data-is=state]").className = colour;
    return {
      place: `${cluster.hosts.indexOf(host) + 1}`,
      name: nameOf(address),
      state,
      address: [address, host.release?.split("+")[0]].filter(Boolean).join(", "),
      note: withNames(summary?.whyNotReady ?? host.notReady ?? ""),
      calls: perSecond(rateOf(intervals, callsOf)),
      p99: seconds(latencyOf(intervals, .99)),
      commands: perSecond(rateOf(intervals, commandsOf)),
      clients: number(summary && clientsOf(summary)),
      blocked: number(summary?.redis.blocked),
      primaries: number(summary?.primaries),
      content: bytes(summary?.bytesUsed),
      process: bytes(summary?.processBytes ?? undefined),
    };
  });
}

/** In seconds, from the first host that knows it. */
function delayOf(one, other) {
  const known = [source, originOf(one), originOf(other)].flatMap(origin => saidBy(origin)?.delays ?? []);
  const link = known.find(link => [one, other].every(host => host.address === link.one || host.address === link.other));
  return link && link.delay / 1000;
}

function showDelays() {
  const pairs = cluster.hosts.flatMap((one, at) => cluster.hosts.slice(at + 1).map(other => [one, other]));
  rows($("delays"), "delay", [...pairs.keys()], (at, row) => {
    const [one, other] = pairs[at];
    const state = linkOf(one, other);
    const delay = delayOf(one, other);
    row.querySelector("[data-is=delay]").className = state === "up" ? "number" : `number ${state}`;
    return { name: `${nameOf(one.address)} – ${nameOf(other.address)}`, delay: state === "up" && delay ? seconds(delay) : state };
  });
}

function showViewChanges() {
  const changes = new Map(viewChangesOf(allSummaries()).slice(0, VIEWS_MAX).map(change => [change.number, change]));
  if (!changes.size) return; // The last ones stay while no host answers.
  rows($("view-changes"), "view-change", [...changes.keys()], view => {
    const { at, reason } = changes.get(view);
    return { at: moment(at), view: `View ${view}:`, reason: withNames(reason) };
  });
  put($("witnesses"), `as seen by ${counted(allSummaries().length, "running host")}`);
}
