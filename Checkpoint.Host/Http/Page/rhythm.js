// --- the rhythm ---

const readings = [];

function forget() {
  const old = Date.now() - minutes() * MINUTE;
  for (const points of [...tracks.values(), views]) while (points.length && points[0][0] < old) points.shift();
  while (silences.length && (silences[0][1] ?? Infinity) < old) silences.shift();
}

const why = (reason, unheard) => `${sentence(reason)}${unheard ? " Restart the hosts that do not respond, and do not stop this host: it may be the last that has the content. If the others are gone for good, checkpoint status on this host says what to do." : ""}`;

/** What is wrong although the host serves, as sentences. */
function troublesOf(now, readyText, name = nameOf) {
  const missing = [...sums(now, "checkpoint_host_missing", "host").keys()].map(name), unheard = value(now, "checkpoint_view_hosts_unheard");
  const degraded = /^degraded: (.*)$/m.exec(readyText)?.[1];
  return [
    missing.length && `Missing: ${missing.join(", ")}.`, unheard && `Not responding: ${counted(unheard, "host")}.`,
    value(now, "checkpoint_journal_away") && "The journal is unavailable.", degraded && sentence(degraded),
  ].filter(Boolean);
}

function answered(text, ready) {
  const now = parse(text);
  if (silences.length && silences.at(-1)[1] === null) {
    silences.at(-1)[1] = now.at;
    tell(now.at, `It answers again, after ${seconds((now.at - silences.at(-1)[0]) / 1000)}.`);
  }
  while (readings.length && now.at - readings[0].at > 2 * READINGS_MAX * PERIOD) readings.shift(); // The page slept.
  const before = readings.at(-1), isWhole = now.series.has("checkpoint_view_number"); // Else it starts, or its replication does not respond.
  if (before && value(now, "process_cpu_seconds_total") < value(before, "process_cpu_seconds_total")) {
    readings.length = 0; // Its counters began at zero.
    tell(now.at, "The host has restarted.");
  } else if (before && isWhole) {
    record(now, before);
    compare(now, before);
  }
  if (isWhole) readings.push(now); else readings.length = 0; // What comes next is compared with nothing.
  if (readings.length > READINGS_MAX) readings.shift();
  const troubles = troublesOf(now, ready.text);
  if (ready.ok && troubles.length) say("degraded", "Degraded", `This host is serving. ${troubles.join(" ")}`, troublesOf(now, ready.text, address => address).join());
  else if (ready.ok) say("ready", "Ready", "This host is serving, and has every checkpoint.");
  else say("unready", "Not ready", why(ready.text.trim(), value(now, "checkpoint_view_hosts_unheard")));
  if (isWhole) put($("age"), `Metrics as of ${clock(now.at)}.`);
  put($("missed"), "");
  showLoss(value(now, "checkpoint_last_loss_checkpoints"), value(now, "checkpoint_last_loss_timestamp_seconds"));
  $("page").dataset.figures = readings.length > 1 ? "new" : "old";
  if (readings.length > 1)
    for (const show of [showHead, showCalls, showRedis, showCodes, showSpreads, showContent, showLinks, showTakeovers]) show(now, readings[0]);
}

function showLoss(count, foundAt) {
  put($("loss"), count ? `Lost ${count} ${count === 1 ? "checkpoint" : "checkpoints"}, found at ${moment(foundAt * 1000)}: no running host had a replica.` : "");
}

function silent() {
  const now = Date.now();
  if (!silences.length || silences.at(-1)[1] !== null) silences.push([readings.at(-1)?.at ?? now, null]);
  const since = silences.at(-1)[0];
  for (const [name, points] of tracks) if (!name.startsWith("cluster ") && points.at(-1)?.[1] !== null) points.push([now, null]);
  $("page").dataset.figures = "old";
  say("away", "No answer", `No response since ${clock(since)}. The page shows the last metrics, and keeps trying.`);
  put($("missed"), `Silent for ${Math.round((now - since) / 1000)} s.`); // Beside the status, or a screen reader would say it each second.
  const other = anotherHost();
  if (other) goTo(other);
}

/** Status 0: nothing came. */
async function ask(address) {
  try {
    const answer = await fetch(address, { cache: "no-store", signal: AbortSignal.timeout(PATIENCE) });
    return { ok: answer.ok, status: answer.status, text: await answer.text() };
  } catch {
    return { ok: false, status: 0, text: "" };
  }
}

async function look() {
  const began = Date.now(), asked = source;
  const [metrics, ready] = await Promise.all([ask(`${asked}/metrics`), ask(`${asked}/readyz`)]);
  try {
    if (asked !== source || isOutdated(asked, began)) return;
    forget();
    if (metrics.ok && ready.status) answered(metrics.text, ready); else lose(asked);
    for (const node of document.querySelectorAll(".span")) put(node, minutes() === 1 ? "1 minute" : `${minutes()} minutes`);
  } finally {
    setTimeout(look, Math.max(PAUSE_MIN, PERIOD - (Date.now() - began))); // Whatever was wrong with one look, there is a next one.
  }
}

showChoice(history.state);
followLink();
look();
askHosts();
setInterval(askHosts, PERIOD);
browse();
