// --- plots: 300 wide and 100 high, whatever their size on the screen ---

const tracks = new Map(); // [time, number or null] by what it is of.
const views = [];         // [time, number of the view]
const silences = [];      // [since, until]

const track = name => tracks.get(name) ?? [];

function note(name, at, figure) {
  if (!tracks.has(name)) tracks.set(name, []);
  tracks.get(name).push([at, figure ?? null]);
}

const opened = Date.now();
const minutes = () => Math.min(MINUTES_MAX, Math.max(1, Math.ceil((Date.now() - opened) / MINUTE)));
const across = at => Math.max(0, 300 - (Date.now() - at) * 300 / (minutes() * MINUTE)).toFixed(1);

/** One point alone is a dot. */
function line(points, height) {
  let path = "", isDown = false;
  for (const [at, figure] of points) {
    path += figure === null ? "" : isDown ? `L${across(at)},${height(figure)}` : `M${across(at)},${height(figure)}h.01`;
    isDown = figure !== null;
  }
  return path;
}

function area(points, height) {
  let path = "", last = null;
  for (const [at, figure] of points) {
    if (figure === null) path += last === null ? "" : `V100Z`;
    else path += last === null ? `M${across(at)},100V${height(figure)}` : `L${across(at)},${height(figure)}`;
    last = figure;
  }
  return path + (last === null ? "" : "V100Z");
}

const peakOf = points => points.reduce((most, [, figure]) => Math.max(most, figure ?? 0), 0);
const upTo = peak => figure => (98 - figure * 96 / (peak || 1)).toFixed(1);
const byDecades = time => (98 - Math.min(1, Math.max(0, (Math.log10(time) + 5) / 6)) * 96).toFixed(1); // 10 µs to 10 s.
const DECADES = [1e-4, 1e-2, 1].map(time => `M0,${byDecades(time)}H300`).join("");

function shape(name, attributes) {
  const made = document.createElementNS("http://www.w3.org/2000/svg", name);
  for (const [key, text] of Object.entries(attributes)) made.setAttribute(key, text);
  return made;
}

function draw(svg, shapes) {
  shapes.views = views.map(([at]) => `M${across(at)},0V100`).join("");
  shapes.away = silences.map(([since, until]) => `M${across(since)},0V100H${across(until ?? Date.now())}V0Z`).join("");
  for (const path of svg.children) {
    const shape = shapes[path.getAttribute("class")];
    if (shape !== undefined) path.setAttribute("d", shape);
  }
}

const times = name => ({ grid: DECADES, p50: line(track(`${name} p50`), byDecades), p99: line(track(`${name} p99`), byDecades) });

/** One child of `parent` for each key, made of a template once and filled at each look. */
function rows(parent, template, keys, fill) {
  const known = parent.known ??= new Map();
  for (const [key, row] of known)
    if (!keys.includes(key)) { row.remove(); known.delete(key); }
  keys.forEach((key, at) => {
    if (!known.has(key)) known.set(key, $(template).content.firstElementChild.cloneNode(true));
    const row = known.get(key);
    if (parent.children[at] !== row) parent.insertBefore(row, parent.children[at] ?? null);
    for (const [name, text] of Object.entries(fill(key, row))) put(row.querySelector(`[data-is=${name}]`), text);
  });
}
