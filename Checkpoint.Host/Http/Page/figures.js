// --- what happened ---

function tell(at, text, list = $("events")) {
  const item = document.createElement("li"), time = document.createElement("time"), words = document.createElement("span");
  [time.textContent, words.textContent] = [clock(at), text];
  item.append(time, words);
  list.prepend(item);
  if (list.children.length > EVENTS_MAX) list.lastChild.remove();
}

function compare(now, before) {
  const view = value(now, "checkpoint_view_number") || views.latest, hosts = value(now, "checkpoint_view_hosts"); // 0: it is in none yet.
  if (view !== (views.latest ?? view)) {
    views.push([now.at, view]);
    tell(now.at, `View ${view} of ${counted(hosts, "host")}.`);
  }
  views.latest = view;

  const were = sums(before, "checkpoint_link_up", "host");
  for (const [host, up] of sums(now, "checkpoint_link_up", "host"))
    if (up !== (were.get(host) ?? 0)) tell(now.at, `The link to ${nameOf(host)} is ${up ? "up" : "down"}.`);
  const away = value(now, "checkpoint_journal_away"), was = value(before, "checkpoint_journal_away");
  if (away !== undefined && was !== undefined && away !== was) tell(now.at, away ? "The journal is unavailable." : "The journal is back.");
}

/** Only a new state or cause is an event. The words may also change when the page learns the name of a host. */
function say(state, word, why, cause = why) {
  const isNew = $("page").dataset.state !== state;
  if (isNew || (state !== "away" && $("page").dataset.cause !== cause)) tell(Date.now(), state === "ready" ? "Ready." : `${word}. ${why}`);
  $("page").dataset.cause = cause;
  put($("word"), word);
  put($("why"), why);
  $("page").dataset.state = state;
}

// --- the parts of the page ---

function record(now, before) {
  const calls = rates(now, before, "checkpoint_call_seconds_count", "call");
  for (const [kind, rate] of calls) note(`${kind} rate`, now.at, rate);
  for (const [code, count] of growth(now, before, "checkpoint_call_seconds_count", "code")) note(`${code} count`, now.at, count);
  for (const [kind, spread] of spreads(now, before, "checkpoint_call_seconds", "call")) noteTimes(kind, now.at, spread);
  noteTimes("round", now.at, spreads(now, before, "checkpoint_replication_round_seconds").get(""));
  noteTimes("heartbeat", now.at, spreads(now, before, "checkpoint_heartbeat_gap_seconds").get(""));
  noteTimes("journal", now.at, spreads(now, before, "checkpoint_journal_write_seconds").get(""));
  for (const [host, spread] of spreads(now, before, "checkpoint_heartbeat_gap_seconds", "host")) {
    const beats = spread.at(-1)[1];
    note(`${host} beats`, now.at, beats);
    note(`${host} gap`, now.at, spread.find(([, count]) => count === beats && count > 0)?.[0]);
  }
}

function noteTimes(name, at, spread) {
  note(`${name} p50`, at, quantile(spread, .5));
  note(`${name} p99`, at, quantile(spread, .99));
}

/** No figure of one host may stand under the name of another. */
function clearDetails() {
  for (const id of ["view", "hosts", "rate", "p50", "p99", "clients", "share", "memory"]) put($(id), NONE);
  for (const id of ["missed", "age", "idle", "journal", "takeovers"]) put($(id), "");
  for (const id of ["kinds", "redis-users", "spreads", "codes", "content", "peers"]) rows($(id), null, []);
  for (const id of ["calls", "redis-part", "codes-table", "fine", "links", "alone"]) $(id).hidden = true;
  $("hosts").className = $("used").style.width = "";
  put($("word"), "Loading");
  put($("why"), "Waiting for the host's metrics.");
}

function showHead(now, ago) {
  const lost = cluster?.hosts.filter(host => host.inView && isLost(host.address)).length ?? 0; // The page can know it before this host.
  const unheard = Math.max(lost, value(now, "checkpoint_view_hosts_unheard") ?? 0);
  const hosts = value(now, "checkpoint_view_hosts");
  const missing = sums(now, "checkpoint_host_missing", "host").size;
  const used = value(now, "checkpoint_memory_used_bytes"), limit = value(now, "checkpoint_memory_limit_bytes");
  const spread = spreads(now, ago, "checkpoint_call_seconds").get("");
  put($("view"), number(value(now, "checkpoint_view_number")));
  const others = `${unheard ? `, ${unheard} not responding` : ""}${missing ? `, ${missing} missing` : ""}`;
  put($("hosts"), hosts === undefined ? NONE : `${hosts - unheard} up${others}`);
  $("hosts").className = unheard || missing ? "bad" : "";
  put($("rate"), `${number(rates(now, ago, "checkpoint_call_seconds_count").get("") ?? 0)} /s`);
  put($("p50"), seconds(quantile(spread, .5)));
  put($("p99"), seconds(quantile(spread, .99)));
  put($("clients"), number(value(now, "checkpoint_clients")));
  put($("share"), limit ? `${Math.round(100 * used / limit)} %` : NONE);
}

function showLine() {
  const [calls, commands, faults] = ["calls", "commands", "faults"].map(name => track(`cluster ${name}`));
  const peak = peakOf([...calls, ...commands]), power = 10 ** Math.floor(Math.log10(peak || 1));
  const top = Math.max(2, [1, 2, 3, 4, 5, 6, 8, 10].find(step => step * power >= peak) * power), height = upTo(top);
  put($("line-top"), number(top));
  put($("line-middle"), number(top / 2));
  const lineIfAny = points => peakOf(points) ? line(points, height) : "";
  draw($("line").firstElementChild, { fill: area(calls, height), calls: line(calls, height), commands: lineIfAny(commands), faults: lineIfAny(faults) });
  const isClear = ([at], index) => index === views.length - 1 || across(views[index + 1][0]) - across(at) > 50;
  $("marks").replaceChildren(...views.filter(isClear).map(([at, view]) => {
    const mark = document.createElement("span");
    mark.textContent = `view ${view}`;
    mark.style.left = `${Math.min(94, Math.max(12, across(at) / 3))}%`;
    return mark;
  }));
}

function showCalls(now, ago) {
  const lately = rates(now, ago, "checkpoint_call_seconds_count", "call"), spread = spreads(now, ago, "checkpoint_call_seconds", "call");
  const isBusy = kind => peakOf(track(`${kind} rate`)) > 0, words = kind => kind.replaceAll("_", " ");
  rows($("kinds"), "kind", [...lately.keys()].filter(isBusy), (kind, row) => {
    const points = track(`${kind} rate`), peak = peakOf(points), [rate, time] = row.querySelectorAll("svg");
    draw(rate, { fill: area(points, upTo(peak)), calls: line(points, upTo(peak)) });
    draw(time, times(kind));
    return { name: words(kind), rate: `${number(lately.get(kind))} /s`, peak: number(peak), p50: seconds(quantile(spread.get(kind), .5)), p99: seconds(quantile(spread.get(kind), .99)) };
  });
  $("calls").hidden = !$("kinds").children.length;
  const idle = [...lately.keys()].filter(kind => !isBusy(kind)).map(words);
  put($("idle"), idle.length ? `No recent calls: ${idle.join(", ")}.` : lately.size ? "" : "This host has had no call since it started.");
}

function showRedis(now, ago) {
  const connections = sums(now, "checkpoint_redis_user_connections", "user");
  const memory = sums(now, "checkpoint_redis_database_bytes", "user");
  const commands = rates(now, ago, "checkpoint_redis_command_seconds_count", "user");
  const spread = spreads(now, ago, "checkpoint_redis_command_seconds", "user");
  rows($("redis-users"), "redis-user", [...connections.keys()], name => ({
    name, connections: number(connections.get(name)), rate: `${number(commands.get(name) ?? 0)} /s`,
    p50: seconds(quantile(spread.get(name), .5)), p99: seconds(quantile(spread.get(name), .99)), memory: bytes(memory.get(name) ?? 0),
  }));
  $("redis-part").hidden = !connections.size;
}

function showCodes(now) {
  const totals = sums(now, "checkpoint_call_seconds_count", "code");
  const codes = [...totals.keys()].filter(code => !USUAL.includes(code)).sort();
  rows($("codes"), "code", codes, (code, row) => {
    const points = track(`${code} count`);
    draw(row.querySelector("svg"), { codes: line(points, upTo(Math.max(4, peakOf(points)))) });
    row.className = FAULTS.includes(code) ? "bad" : "";
    return { name: FAULTS.includes(code) ? `${code}: failed` : code, lately: number(points.reduce((sum, [, count]) => sum + count, 0)), total: number(totals.get(code)) };
  });
  $("codes-table").hidden = !codes.length;
  $("fine").hidden = codes.length > 0;
}

function showSpreads(now, ago) {
  const names = { round: ["update on all hosts", "checkpoint_replication_round_seconds"], heartbeat: ["between heartbeats", "checkpoint_heartbeat_gap_seconds"], journal: ["journal writes", "checkpoint_journal_write_seconds"] };
  rows($("spreads"), "spread", Object.keys(names), (key, row) => {
    const spread = spreads(now, ago, names[key][1]).get("");
    draw(row.querySelector("svg"), times(key));
    return { name: names[key][0], p50: seconds(quantile(spread, .5)), p99: seconds(quantile(spread, .99)) };
  });
  const away = value(now, "checkpoint_journal_away");
  put($("journal"), away ? "The journal is unavailable: creates, unlinks and view changes wait. Check its database or disk." : away === 0 ? "The journal answers." : "");
  $("journal").className = away ? "bad" : "quiet";
}

function showContent(now, ago) {
  const used = value(now, "checkpoint_memory_used_bytes"), limit = value(now, "checkpoint_memory_limit_bytes"), isFull = used > .8 * limit;
  put($("memory"), `Sections and logs: ${bytes(used)} of ${bytes(limit)}${isFull ? ". Creates and growing writes will soon be refused: delete unused checkpoints, or raise memory-max on all hosts" : ""}`);
  $("used").style.width = `${limit ? 100 * used / limit : 0}%`;
  $("bar").classList.toggle("full", isFull);
  const aside = value(now, "checkpoint_checkpoints_set_aside");
  const facts = {
    checkpoints: number(value(now, "checkpoint_checkpoints")), "primary here": number(value(now, "checkpoint_checkpoints_ordered")), quarantined: number(aside),
    sections: number(value(now, "checkpoint_sections")), "memory of the process": bytes(value(now, "process_resident_memory_bytes")),
    "processors busy": (rates(now, ago, "process_cpu_seconds_total").get("") ?? 0).toFixed(2),
  };
  rows($("content"), "fact", Object.keys(facts), name => ({ name, figure: facts[name] }));
  $("content").children[2].className = aside ? "bad" : "";
}

function showLinks(now, ago) {
  const of = name => sums(now, name, "host"), up = of("checkpoint_link_up"), queued = of("checkpoint_link_queued_bytes"), trips = of("checkpoint_link_round_trip_seconds");
  const sent = rates(now, ago, "checkpoint_link_sent_bytes_total", "host"), received = rates(now, ago, "checkpoint_link_received_bytes_total", "host");
  const isHeard = host => !isLost(host) && track(`${host} beats`).at(-1)?.[1] !== 0; // The connection to a host that is paused stays up.
  const isWell = host => up.get(host) === 1 && isHeard(host), hosts = [...up.keys()].sort();
  rows($("peers"), "peer", hosts, (host, row) => {
    row.querySelector("[data-is=state]").className = isWell(host) ? "up" : "down";
    return {
      name: nameOf(host), state: !up.get(host) ? "down" : isHeard(host) ? "up" : "connected, not responding", sent: bytes(sent.get(host), "/s"), received: bytes(received.get(host), "/s"),
      trip: seconds(trips.get(host)), queued: bytes(queued.get(host)), gap: seconds(peakOf(track(`${host} gap`)) || null),
    };
  });
  put($("alone"), value(now, "checkpoint_view_hosts") === undefined ? "Not known yet." : "There is no other host.");
  $("alone").hidden = hosts.length > 0;
  $("links").hidden = !hosts.length;
  showWeb(hosts.map((host, at) => ({ row: $("peers").children[at], isWell: isWell(host), traffic: (sent.get(host) ?? 0) + (received.get(host) ?? 0) })));
}

/** This host on the left, a line to each other one. */
function showWeb(peers) {
  const height = $("peers").clientHeight, middle = height / 2;
  $("web").setAttribute("viewBox", `0 0 72 ${height || 1}`);
  $("web").replaceChildren(...peers.flatMap(({ row, isWell, traffic }) => {
    const y = row.offsetTop - $("peers").offsetTop + row.clientHeight / 2, state = isWell ? "up" : "down";
    return [
      shape("path", { class: state, d: `M12,${middle}C40,${middle} 30,${y} 56,${y}`, "stroke-width": isWell ? 1 + Math.log10(1 + traffic / 1024) : 1.5 }),
      shape("circle", { class: state, cx: 56, cy: y, r: 5 }),
    ];
  }), shape("circle", { class: "own", cx: 12, cy: middle, r: 9 }));
}

function showTakeovers(now) {
  const counts = sums(now, "checkpoint_takeover_seconds_count", "phase"), spent = sums(now, "checkpoint_takeover_seconds_sum", "phase");
  const count = counts.get("start") ?? 0, mean = phase => spent.get(phase) / counts.get(phase);
  const [decided, served] = [mean("decide"), mean("decide") + mean("start")].map(seconds); // One phase follows the other.
  put($("takeovers"), count
    ? `${counted(count, "failover")} since the host started; on average the cluster served after ${served}, `
      + `of which ${decided} passed until the new view was decided.`
    : "This host has seen no failover since it started. The view changes above may go further back.");
}
