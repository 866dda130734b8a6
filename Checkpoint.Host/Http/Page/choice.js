// What the operator has chosen to see. It is the state of the tab's history, so that no name is in the address.
/* global $, put, readable, browse, LINK */

const LISTS = ["checkpoint", "section"];

let chosen = {};  // { checkpoint, checkpointName, checkpointFirst, sections, section, sectionName, sectionFirst, isKey, offset, first }
let watched = {}; // Of the chosen checkpoint: { isListed, position }
let isAwaited = false; // The content of the chosen section has not been shown yet.

const stateOfChoice = () => ({ chosen, filters: LISTS.map(what => $(`${what}-filter`).value) });
const saveChoice = () => history.replaceState(stateOfChoice(), "", location.pathname);

function chooseCheckpoint({ id, name, sections }) {
  choose({ checkpoint: id, checkpointName: name, checkpointFirst: chosen.checkpointFirst, sections }, "");
}

function chooseSection({ id, name, type }) {
  choose({ ...chosen, section: id, sectionName: name, isKey: Boolean(type), offset: 0, first: 0 }, $("section-filter").value);
}

function choose(next, sectionFilter) {
  if (LISTS.some(what => next[what] !== chosen[what])) history.pushState(null, "");
  showChoice({ chosen: next, filters: [$("checkpoint-filter").value, sectionFilter] });
  browse();
}

function showChoice(state) {
  const { chosen: next, filters } = state ?? { chosen: {}, filters: ["", ""] };
  if (next.checkpoint !== chosen.checkpoint) {
    watched = {};
    $("sections-part").hidden = $("changes-part").hidden = true;
    $("changes").replaceChildren();
  }
  if (next.sectionFirst !== chosen.sectionFirst || filters[1] !== $("section-filter").value) watched.isListed = false;
  chosen = next;
  isAwaited = true;
  $("bytes-part").hidden = $("key-facts").hidden = true;
  put($("checkpoint-name"), readable(chosen.checkpointName ?? ""));
  put($("section-name"), readable(chosen.sectionName ?? ""));
  for (const [at, what] of LISTS.entries()) {
    $(`${what}-filter`).value = filters[at];
    markChosen(what);
  }
}

function markChosen(what) {
  for (const [id, row] of $(`${what}-rows`).known ?? []) row.querySelector("button").setAttribute("aria-pressed", id === chosen[what]);
}

/** It scrolls only once for each choice, so that a refresh does not move the page. */
function bringIntoView() {
  if (isAwaited) $("bytes-part").scrollIntoView({ block: "nearest" });
  isAwaited = false;
}

addEventListener("popstate", event => {
  if (LINK.test(location.hash)) return; // A pasted link keeps the choice.
  showChoice(event.state);
  browse();
});
