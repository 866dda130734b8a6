// The cluster: each host is asked what it sees, and the page goes on at another one when its own is silent.

const FRESH = 3 * PERIOD; // So old an answer still counts.
const TAKEOVERS_MAX = 8;

let source = location.origin; // The host whose figures are shown.
let cluster = null;           // What that host last said at /cluster.
const reports = new Map();    // By origin: { at, said, askedAt, isAsked, lostAt }.
const names = new Map();      // By address. For a moment after its eviction, a host is in no list.

const saidBy = origin => Date.now() - reports.get(origin)?.at < FRESH ? reports.get(origin).said : null;

const nameOf = address => names.get(address) ?? address;

/** The host that the page came from is asked by the address that brought it: that may be a tunnel. */
const originOf = host => host.address === reports.get(location.origin)?.said?.address ? location.origin : host.page;

/** Each host by itself: one that hangs holds up no other. */
function askHosts() {
  for (const origin of new Set([source, ...(cluster?.hosts.map(originOf).filter(Boolean) ?? [])])) askHost(origin);
  recordTotals();
  showCluster(); // The figures also age while no answer comes.
  showLine();
}

async function askHost(origin) {
  if (!reports.has(origin)) reports.set(origin, {});
  const report = reports.get(origin);
  if (report.isAsked) return;
  report.isAsked = true;
  const began = Date.now(), answer = await ask(`${origin}/cluster?all=${origin === source}`);
  report.isAsked = false;
  if (isOutdated(origin, began)) return;
  if (!answer.status) return lose(origin);
  report.at = answer.ok ? Date.now() : 0;
  if (answer.ok) {
    Object.assign(report, { said: JSON.parse(answer.text), askedAt: began, lostAt: undefined });
    keepSummaries(report.said);
  }
  for (const host of report.said?.hosts ?? []) if (host.name !== host.address) names.set(host.address, host.name);
  cluster = saidBy(source) ?? cluster;
  showCluster();
}

/** The answer to a question from before the host was lost proves nothing. */
const isOutdated = (origin, askedAt) => askedAt < reports.get(origin)?.lostAt;

/** The host does not answer. The others may not know yet, so what they say of it counts only with a summary that it has made since. */
function lose(origin) {
  const report = reports.get(origin);
  report.at = 0;
  if (report.lostAt === undefined) {
    report.lostAt = Date.now();
    histories.delete(report.said?.address);
  }
  if (origin === source) silent();
  showCluster();
}

const lossOf = address => [...reports.values()].find(report => report.lostAt && report.said?.address === address);

/** A host whose page this browser can no longer reach may still serve. */
const isLost = address => Boolean(lossOf(address)) && !summaryOf(address);

/** It compares by the host's own clock, which has gone on from its last direct answer. */
function isFromBeforeLoss({ address, uid, time }) {
  const loss = lossOf(address), last = loss?.said.summaries.find(summary => summary.address === address);
  return last !== undefined && last.uid === uid && time <= last.time + loss.lostAt - loss.askedAt;
}

/** One that serves, else any that answers. */
function anotherHost() {
  const others = cluster?.hosts.filter(host => originOf(host) !== source && saidBy(originOf(host))) ?? [];
  return others.find(host => saidBy(originOf(host)).serving) ?? others[0];
}

function goTo(host) {
  if (originOf(host) === source) return;
  source = originOf(host);
  cluster = saidBy(source) ?? cluster;
  readings.length = 0; // Each host counts for itself.
  for (const name of tracks.keys()) if (!name.startsWith("cluster ")) tracks.delete(name);
  if (silences.length) silences.at(-1)[1] ??= Date.now();
  $("page").dataset.figures = "old";
  delete $("page").dataset.state;
  clearDetails();
  showCluster();
  tell(Date.now(), `Switched to ${host.name}.`);
}

function showSource() {
  put($("host"), nameOf(reports.get(source)?.said?.address) ?? new URL(source).host);
  for (const link of document.querySelectorAll("footer a")) link.href = source + link.pathname;
}

/** Up when each end that answers the page says so. If neither does, a delay that they have reported is the sign. */
function linkOf(one, other) {
  if (!one.inView || !other.inView) return "unused";
  if (isLost(one.address) || isLost(other.address)) return "down";
  const words = [[one, other], [other, one]].flatMap(([from, to]) => saidBy(originOf(from))?.hosts.some(host => host.address === to.address && host.linked) ?? []);
  if (words.length) return words.every(Boolean) ? "up" : "down";
  return delayOf(one, other) !== undefined && [one, other].every(host => stateOf(host)[0] !== "down") ? "up" : "unknown";
}

function showCluster() {
  showSource();
  if (cluster || $("page").dataset.state) showHealth();
  if (!cluster) return;
  showOverview();
  put($("protocol"), protocolText(cluster));
  put($("relays"), cluster.relays?.length ? `Relays: ${cluster.relays.map(relay => `${relay.name} (${relay.address})`).join(", ")}.` : "");
  drawCluster(cluster.hosts);
  showTimeLine(cluster.takeovers.slice(-TAKEOVERS_MAX).reverse());
}

/** A host that has not read the journal yet reports no protocol. */
function protocolText({ protocol, possibleProtocol }) {
  if (!protocol) return "";
  return possibleProtocol > protocol
    ? `Protocol ${protocol}. "checkpoint upgrade" can raise it to ${possibleProtocol}.`
    : `Protocol ${protocol}, the newest that all hosts are known to speak.`;
}

/** Hosts on a circle, by their places in the list, and a line between each two. */
function drawCluster(hosts) {
  const radius = hosts.length > 1 ? 38 : 0, turn = 2 * Math.PI / hosts.length;
  const points = hosts.map((_, at) => [50 + radius * Math.sin(at * turn), 50 - radius * Math.cos(at * turn)]);
  const links = hosts.flatMap((one, at) => hosts.slice(0, at).map((other, to) => shape("path", { class: linkOf(one, other), d: `M${points[at]}L${points[to]}` })));
  $("mesh").replaceChildren(...links, ...hosts.flatMap((host, at) => {
    const [x, y] = points[at], label = shape("text", { x, y });
    label.textContent = at + 1;
    return [shape("circle", { class: stateOf(host)[0], cx: x, cy: y, r: 9, "stroke-width": originOf(host) === source ? 3.5 : 1.5 }), label];
  }));
}

function showTimeLine(takeovers) {
  const longest = Math.max(1, ...takeovers.map(takeover => takeover.served));
  rows($("time-line"), "takeover", [...takeovers.keys()], (at, row) => {
    const takeover = takeovers[at], [decided, served] = row.querySelector(".bar").children;
    decided.style.width = `${100 * takeover.decided / longest}%`;
    served.style.width = `${100 * (takeover.served - takeover.decided) / longest}%`;
    return { at: moment(takeover.at), what: `View ${takeover.view} without ${takeover.without}:`, decided: seconds(takeover.decided / 1000), served: seconds(takeover.served / 1000) };
  });
}
