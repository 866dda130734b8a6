// Redis on the page: the users and refusals of all hosts, and the elements of a key.
/* global $, put, rows, number, bytes, moment, counted, nameOf, sumOf, rateOf, perSecond, chosen, browse, readable */

const REFUSALS_MAX = 50;
const UNITS = { string: "byte", hash: "field", set: "member", zset: "member", list: "element", stream: "element" };

let refusalReasons = null; // By user and command. They need the secret.

const refusalId = ({ user, command }) => `${user} ${command}`;
const oldestFirst = (one, other) => one.at - other.at;

/** Null: the page is locked. */
function keepReasons(answer) {
  refusalReasons = answer && new Map(answer.rows.sort(oldestFirst).map(row => [refusalId(row), row.reason]));
}

function showRedisTotals(summaries, intervals) {
  const users = summaries.flatMap(summary => summary.users);
  if (summaries.length) $("page").classList.toggle("has-redis", users.length > 0);
  rows($("user-totals"), "user-total", [...new Set(users.map(user => user.name))].sort(), name => {
    const total = figure => number(sumOf(users.filter(user => user.name === name), user => user[figure]));
    const rate = rateOf(intervals, summary => summary.users.find(user => user.name === name)?.commands);
    return { name, connections: total("connections"), blocked: total("blocked"), rate: perSecond(rate), refused: total("refused") };
  });
  showRefusals(summaries);
}

function showRefusals(summaries) {
  const all = summaries.flatMap(({ address, refusals }) => refusals.map(refusal => ({ ...refusal, address }))).sort(oldestFirst).reverse();
  rows($("refusals"), "refused", [...new Set(all.map(refusalId))].slice(0, REFUSALS_MAX), id => {
    const same = all.filter(refusal => refusalId(refusal) === id);
    const { at, command, user, address } = same[0];
    const count = counted(sumOf(same, refusal => refusal.count), "time");
    return { at: moment(at), command, what: `of ${user}: ${count}, last at ${nameOf(address)}.`, reason: refusalReasons?.get(id) ?? "" };
  });
  $("no-refusals").hidden = all.length > 0 || !summaries.length;
  $("reasons-locked").hidden = !all.length || refusalReasons !== null;
}

function timeToLiveText(milliseconds) {
  if (milliseconds === null) return "unlimited";
  const left = Math.ceil(milliseconds / 1000);
  const parts = [[left / 86400, "d"], [left / 3600 % 24, "h"], [left / 60 % 60, "min"], [left % 60, "s"]];
  return parts.filter(([count]) => count >= 1).map(([count, unit]) => `${Math.floor(count)} ${unit}`).join(" ") || "0 s";
}

/** A string has no elements, and is shown as any section is. */
function showKey({ type, bytes: size, timeToLive, step, elements }) {
  const length = `${elements?.hasMore ? "over " : ""}${counted(elements?.length ?? size, UNITS[type])}`;
  showFacts({ type, length, "time to live": timeToLiveText(timeToLive), "stored size": bytes(size) });
  if (elements) showElements(elements, step);
}

function showFacts(facts) {
  rows($("key-facts"), "fact", Object.keys(facts), name => ({ name, figure: facts[name] }));
  $("key-facts").hidden = false;
}

function showElements({ length, first, columns, rows: elements }, step) {
  $("bytes-part").hidden = $("elements-part").hidden = false;
  $("raw-part").hidden = true;
  $("elements-part").classList.toggle("has-pairs", columns.length > 1);
  put($("first-column"), columns[0]);
  put($("second-column"), columns[1] ?? "");
  const cellsOf = at => ({ index: number(first + at), first: readable(elements[at][0]), second: readable(elements[at][1] ?? "") });
  rows($("elements"), "element", [...elements.keys()], cellsOf);
  put($("element-range"), length ? `${number(first)} to ${number(first + elements.length - 1)}` : "It is empty.");

  // The last page is asked for by an index behind the end, so that it follows a list that grows.
  const targets = { "to-first": 0, "to-previous": Math.max(0, first - step), "to-next": first + step, "to-last": Number.MAX_SAFE_INTEGER };
  for (const [id, target] of Object.entries(targets)) {
    $(id).disabled = target > first ? first + step >= length : first === 0;
    $(id).onclick = () => {
      chosen.first = target;
      browse();
    };
  }
}
