const AXIS = 24; // height of the time axis
const MOST_ARROWS = 250; // with more messages in view, arrows are drawn only after zooming in
const OUTCOME_HUES = { ok: "good", fail: "bad", unknown: "unsure", event: "ink" };
const ROLE_HUES = {
  running: ["absent", "ink"], follower: ["quiet", "ink"], candidate: ["unsure", "paper"],
  leader: ["good", "paper"], down: ["gone", "paper"], paused: ["fault-clock", "paper"],
  "not started": ["absent", "faint"], listed: ["calm", "ink"], "partly listed": ["unsure", "paper"],
  "not listed": ["bad", "paper"], "down, but listed": ["outage", "paper"], "up to date": ["calm", "ink"],
  "out of date": ["unsure", "paper"], "no list": ["bad", "paper"],
  "requests succeed": ["calm", "ink"], "some requests fail": ["unsure", "paper"], "requests fail": ["bad", "paper"],
};
const troubled = (mark) => mark.lost || mark.outcome === "fail" || mark.outcome === "unknown";
const nodeHue = (index) => `node-${(index % 7) + 1}`;

// Chart draws on one canvas that stays in place while its frame scrolls. Only visible lanes are drawn.
class Chart {
  constructor(frame, run, state) {
    Object.assign(this, { frame, run, state, canvas: frame.querySelector("canvas") });
    this.pen = this.canvas.getContext("2d");
  }

  get left() { return Math.min(170, this.width / 3); }
  get scale() { return (this.width - this.left - 8) / (this.state.to - this.state.from); }
  x(t) { return this.left + (t - this.state.from) * this.scale; }
  time(x) { return this.state.from + (x - this.left) / this.scale; }
  y(lane) { return AXIS + lane.top - this.scrolled; }

  // band returns where in its lane a mark lies: [top, height].
  band(lane, mark) {
    if (mark.kind === "held") return [lane.kind === "node" ? 19 : lane.height - 9, 6];
    if (lane.kind === "application") return { role: [2, 15], fault: [18, 14], line: [lane.height - 9, 6] }[mark.kind];
    if (lane.kind === "node") return { role: [2, 15], line: [19, 6], operation: [27, 5], message: [33, 4] }[mark.kind];
    if (lane.kind !== "item") return [3, lane.height - 6];
    if (mark.kind === "evidence") return [2, 10];
    if (mark.kind === "operation") return writes(mark) && mark.call !== "update" ? [3, 9] : [8, 4];
    return [ABOVE_STRIPS + STRIP * this.run.viewers.indexOf(mark.to ?? mark.node), STRIP - 1];
  }

  // at returns the lane at a point, and the mark there. Within a strip that is the change that began it. A failure
  // wins wherever it is drawn, since it is drawn on top. Of marks that overlap, the one that begins nearest wins.
  at(x, y) {
    const lane = y > AXIS ? lastUntil(this.state.lanes, y - AXIS + this.scrolled, "top") : undefined;
    if (!lane || x < this.left) return { lane };
    const down = y - this.y(lane);
    let mark;
    let least = Infinity;
    for (const each of lane.marks) {
      const [top, height] = this.band(lane, each);
      const start = this.x(each.t);
      const end = each.kind === "message" ? start : this.x(each.end);
      const across = Math.max(start - x, x - Math.max(end, start + 2), 0);
      const beside = Math.max(top - down, down - top - height, 0);
      const distance = across + 2 * beside + (each.kind === "message" ? 2 : 0);
      const fromStart = Math.abs(x - start - 1);
      const isOnFailure = troubled(each) && across <= 2 && !beside;
      const cost = distance + (4 * fromStart) / (fromStart + 4) - (isOnFailure ? 10 : 0);
      if (distance < 6 && cost < least) [mark, least] = [each, cost];
    }
    mark ??= lane.marks.find((each) => each.label && this.visible(each) && x >= each.label[0] && x <= each.label[1]);
    const changes = lane.item?.changes[Math.floor((down - ABOVE_STRIPS) / STRIP)];
    return { lane, mark: mark ?? (changes && lastUntil(changes, this.time(x))) };
  }

  reveal(lane) {
    const { scrollTop, clientHeight } = this.frame;
    if (lane.top < scrollTop || AXIS + lane.top + lane.height > scrollTop + clientHeight) {
      this.frame.scrollTop = lane.top - clientHeight / 2;
    }
  }

  draw() {
    const { pen, state, frame, canvas } = this;
    canvas.parentElement.style.height = `${AXIS + state.height}px`;
    frame.style.maxHeight = `${AXIS + state.height + 2 * frame.clientTop}px`;
    Object.assign(this, { width: frame.clientWidth, height: frame.clientHeight, scrolled: frame.scrollTop });
    Object.assign(this, { style: getComputedStyle(frame), hues: new Map() });
    Object.assign(canvas, { width: this.width * devicePixelRatio, height: this.height * devicePixelRatio });
    canvas.style.height = `${this.height}px`;
    pen.scale(devicePixelRatio, devicePixelRatio);
    pen.textBaseline = "middle";
    const inSight = state.lanes.filter((lane) => this.y(lane) + lane.height > 0 && this.y(lane) < this.height);
    for (const fault of this.run.faults) this.span(`fault-${fault.family}`, fault, 0, this.height, 0.08);
    for (const { t } of this.ticks()) this.box("rule", this.x(t), 0, 1, this.height);
    for (const lane of inSight) this.drawLane(lane);
    this.drawArrows();
    if (state.focus) this.drawFocus(state.focus, inSight.filter((lane) => lane.isMarked));
    this.box("ink", this.x(state.at), 0, 1, this.height, 0.7);
    this.box("paper", 0, 0, this.left - 1, this.height);
    for (const lane of inSight) this.drawName(lane);
    this.drawAxis();
  }

  hue(name) { return ensure(this.hues, name, () => this.style.getPropertyValue(`--plot-${name}`)); }

  box(hue, x, y, width, height, opacity = 1) {
    this.pen.fillStyle = this.hue(hue);
    this.pen.globalAlpha = opacity;
    this.pen.fillRect(Math.round(x), y, Math.round(width), height);
    this.pen.globalAlpha = 1;
  }

  visible({ t, end }) { return end >= this.state.from && t <= this.state.to; }

  // extent returns [x, width] of the part of a time interval that is visible.
  extent({ t, end }) {
    const x = this.x(Math.max(t, this.state.from));
    return [x, Math.max(2, this.x(Math.min(end, this.state.to)) - x)];
  }

  span(hue, stretch, y, height, opacity) {
    const [x, width] = this.extent(stretch);
    if (this.visible(stretch)) this.box(hue, x, y, width, height, opacity);
  }

  font(weight) { return `${weight} 12px ${this.style.fontFamily}`; }

  write(hue, text, x, y, room, weight = 400) {
    Object.assign(this.pen, { fillStyle: this.hue(hue), font: this.font(weight) });
    const fits = Math.floor((text.length * room) / this.pen.measureText(text).width);
    if (fits >= text.length) this.pen.fillText(text, x, y + 1);
    else if (fits > 5) this.pen.fillText(`${text.slice(0, fits - 2)}…`, x, y + 1);
  }

  ticks() {
    const least = 80 / this.scale;
    const step = [1, 2, 5, 10].map((n) => n * 10 ** Math.floor(Math.log10(least))).find((n) => n >= least);
    const ticks = [];
    for (let t = Math.ceil(this.state.from / step) * step; t <= this.state.to; t += step) {
      ticks.push({ t, text: seconds(t, Math.max(0, 6 - Math.floor(Math.log10(step)))) });
    }
    return ticks;
  }

  drawAxis() {
    this.box("paper", 0, 0, this.width, AXIS);
    this.box("quiet", 0, AXIS - 1, this.width, 1);
    const { at } = this.state;
    const chosen = withClock(this.run, at);
    this.pen.font = this.font(400);
    const width = this.pen.measureText(chosen).width + 12;
    const x = Math.min(this.x(at) - width / 2, this.width - width);
    const shown = this.visible({ t: at, end: at });
    for (const { t, text } of this.ticks()) {
      this.box("quiet", this.x(t), 6, 1, AXIS - 6);
      const covered = shown && this.x(t) < x + width && this.x(t) + 4 + this.pen.measureText(text).width > x;
      if (!covered) this.write("faint", text, this.x(t) + 4, AXIS / 2, this.width - this.x(t) - 4);
    }
    if (!shown) return;
    this.box("ink", x, 3, width, AXIS - 5);
    this.write("paper", chosen, x + 6, AXIS / 2, width);
  }

  // drawFocus shades a period, and frames it in the marked lanes.
  drawFocus(focus, lanes) {
    if (!this.visible(focus)) return;
    this.span("wrong", focus, 0, this.height, 0.1);
    const [x, width] = this.extent(focus);
    Object.assign(this.pen, { strokeStyle: this.hue("wrong"), lineWidth: 2 });
    for (const lane of lanes) this.pen.strokeRect(x - 1, this.y(lane) + 1, width + 2, lane.height - 3);
  }

  drawName(lane) {
    const y = this.y(lane);
    if (lane.kind === "heading") {
      this.box("absent", 0, y, this.width, lane.height, 0.8);
      return this.write("ink", lane.name, 8, y + lane.height / 2, this.width, 650);
    }
    if (lane === this.state.lane) this.box("quiet", 0, y, this.left - 1, lane.height);
    if (lane.isMarked) this.box("wrong", 0, y, this.left - 1, lane.height, 0.15);
    if (lane.kind === "node") this.box(nodeHue(this.run.nodes.indexOf(lane.name)), 6, y + 12, 4, lane.height - 24);
    const address = lane.kind === "node" && this.run.addresses[lane.name];
    const x = lane.kind === "node" || this.width > 600 ? 16 : 4;
    const room = this.left - x - 4;
    const lines = address ? [lane.name, address] : this.wrapped(lane.name, room, lane.height > 20 ? 2 : 1);
    lines.forEach((line, i) => this.write(i && address ? "faint" : "ink", line, x,
      y + lane.height / 2 + 12 * i - 6 * (lines.length - 1), room));
    this.box("rule", 0, y + lane.height - 1, this.width, 1);
  }

  // wrapped fits a name into one or two lines. It keeps the end, in which names usually differ.
  wrapped(name, room, lines) {
    this.pen.font = this.font(400);
    const fits = (text) => this.pen.measureText(text).width <= room;
    if (fits(name)) return [name];
    let head = lines > 1 ? name : "";
    while (head && !fits(head)) head = head.slice(0, -1);
    head = head.match(/.+(?=[:#/])/)?.[0] ?? head;
    let tail = name.slice(head.length);
    for (let cut = head.length + 1; cut < name.length && !fits(tail); cut++) tail = `…${name.slice(cut)}`;
    return [head, tail].filter(Boolean);
  }

  drawLane(lane) {
    if (lane.item) this.drawStrips(lane);
    const marks = lane.marks.filter((mark) => mark.kind !== "change" && this.visible(mark));
    const reached = new Map(); // identical marks on one pixel are drawn once
    for (const mark of [...marks.filter((each) => !troubled(each)), ...marks.filter(troubled)]) {
      mark.look ??= mark.kind === "operation" ? mark.call + mark.outcome : mark.kind + mark.to + mark.lost;
      const end = Math.round(this.x(mark.kind === "message" ? mark.t : mark.end));
      if (reached.get(mark.look) === end && mark.kind !== "role") continue;
      this.drawMark(lane, mark);
      reached.set(mark.look, end);
    }
    const middleOfFaults = lane.kind === "application" ? 25 : lane.height / 2;
    this.labelFaults(marks.filter((mark) => mark.kind === "fault"), this.y(lane) + middleOfFaults);
    const { selected } = this.state;
    if (!lane.marks.includes(selected) || !this.visible(selected)) return;
    const [top, height] = this.band(lane, selected);
    const [x, width] = this.extent(selected);
    Object.assign(this.pen, { strokeStyle: this.hue("ink"), lineWidth: 2 });
    this.pen.strokeRect(x - 4, this.y(lane) + top - 2, width + 8, height + 4);
  }

  // labelFaults extends a label up to the next fault. A short fault is labelled on its left if more text fits there.
  labelFaults(faults, y) {
    this.pen.font = this.font(400);
    let taken = this.left;
    faults.forEach((fault, i) => {
      const [x, width] = this.extent(fault);
      const needed = this.pen.measureText(fault.text).width + 1;
      const after = Math.min(needed, (faults[i + 1] ? this.x(faults[i + 1].t) : this.width) - x - 10);
      const before = Math.min(needed, x - taken - 10);
      fault.label = width <= 40 && before > after ? [x - 6 - before, x - 6] : [x + 6, x + 6 + after];
      this.write("ink", fault.text, fault.label[0], y, fault.label[1] - fault.label[0]);
      taken = Math.max(x + width, fault.label[1]);
    });
  }

  drawMark(lane, mark) {
    const [top, height] = this.band(lane, mark);
    const [x, width] = this.extent(mark);
    const y = this.y(lane) + top;
    const labelled = (hue, ink, text, opacity) => {
      this.box(hue, x, y, width, height, opacity);
      if (width > 40 && height > 10) this.write(ink, text, x + 5, y + height / 2, width - 8);
    };
    switch (mark.kind) {
      case "fault": return this.box(`fault-${mark.family}`, x, y, Math.max(width, 4), height, width > 4 ? 0.4 : 1);
      case "role": return labelled(...ROLE_HUES[mark.role], roleText(mark));
      case "evidence": return this.shape("bad", `M${x} ${y + height / 2 - 5}l5 5l-5 5l-5 -5z`);
      case "held": return this.shape("wrong", `M${x - 3} ${y + 3}a3 3 0 1 0 6 0a3 3 0 1 0 -6 0`);
      case "line": return this.box("ink", x, y, 2, height, 0.7);
      case "message": return this.box(mark.lost ? "bad" : lane.item ? "ink" : "quiet", x, y + 1, 2, 3, 0.7);
    }
    const hue = OUTCOME_HUES[mark.outcome];
    if (lane.item && writes(mark)) {
      this.box(hue, x, y + Math.floor(height / 2), width, 2);
      return this.triangle(hue, x, y, height, REMOVALS.has(mark.call));
    }
    labelled(hue, "ink", `${mark.call} at ${mark.node || ANY}: ${mark.outcome}`, 0.35);
    if (mark.outcome !== "ok" || writes(mark)) this.box(hue, x, y, 2, height);
  }

  triangle(hue, x, y, size, down) {
    const [tip, base] = down ? [y + size, y] : [y, y + size];
    this.shape(hue, `M${x} ${tip}L${x - size / 2} ${base}h${size}z`);
  }

  shape(hue, path) {
    this.pen.fillStyle = this.hue(hue);
    this.pen.fill(new Path2D(path));
  }

  // drawStrips shows when each node listed an item: thin while unhealthy, pale while the node did not answer.
  drawStrips(lane) {
    lane.item.changes.forEach((changes, index) => {
      const y = this.y(lane) + ABOVE_STRIPS + STRIP * index;
      const { node } = this.state.filters;
      if (node && node !== this.run.nodes[index]) return;
      const { blind, answers } = lane.item.service.views[index];
      const unseen = [...blind, { t: answers.at(-1)?.end, end: Infinity }];
      changes.forEach(({ t, version }, i) => {
        const end = (changes[i + 1]?.t ?? Infinity) - 1.5 / this.scale;
        if (!version || !this.visible({ t, end })) return;
        const band = version.remark === "unhealthy" ? [y + 2, 1] : [y, STRIP - 1];
        this.span(nodeHue(index), { t, end }, ...band, 0.8);
        for (const gap of unseen.filter((each) => each.t < end && each.end > t)) {
          this.span("paper", { t: Math.max(t, gap.t), end: Math.min(end, gap.end) }, ...band, 0.65);
        }
      });
    });
  }

  // drawArrows joins the lanes of nodes by their messages. A lost message's arrow stops short.
  drawArrows() {
    const lanes = new Map(this.state.lanes.filter((lane) => lane.kind === "node").map((lane) => [lane.name, lane]));
    const messages = [...lanes.values()].flatMap((lane) => lane.marks.filter((m) => m.internal && this.visible(m)));
    if (messages.length > MOST_ARROWS) return;
    for (const message of messages.filter((m) => lanes.has(m.to))) {
      const [from, to] = [message.from, message.to].map((name) => this.y(lanes.get(name)) + 35);
      const [x, y] = [this.x(message.end), message.lost ? from + (to - from) / 3 : to];
      const hue = message.lost ? "bad" : nodeHue(this.run.nodes.indexOf(message.from));
      Object.assign(this.pen, { strokeStyle: this.hue(hue), lineWidth: message === this.state.selected ? 3 : 1 });
      this.pen.stroke(new Path2D(`M${this.x(message.t)} ${from}L${x} ${y}`));
      this.triangle(hue, x, y - 3, 6, to > from);
    }
  }
}
