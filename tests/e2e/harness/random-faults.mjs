// Plays a run with seeded random faults, made with the pointer, and checks the layout of the picture at each stop.
import assert from 'node:assert/strict';
import { SIZES, cardPlaces, stageFlaws } from './layout.mjs';
import { eventually, settled } from './patience.mjs';
import { button, faultChips, lastStep, menu, stage, step } from './play.mjs';

/** The run without faults from which each test starts. */
export const SYSTEMS = {
  '2PC': '2pc-commit',
  '3PC': '3pc-commit',
  'Paxos Commit': 'paxos-commit-replicated-happy',
  'an orchestrated saga': 'saga-completed',
  'a choreographed saga': 'saga-events-completed',
  'a store': 'kv-lost-update',
};
const FAULTS = 3;
/** The greatest number of stops before each fault. */
const MAX_GAP = 3;

/** Returns a function that gives the same sequence of whole numbers below a bound for the same seed. */
function generator(seed) {
  let state = [...seed].reduce((hash, letter) => (Math.imul(hash, 31) + letter.codePointAt(0)) >>> 0, 0);
  return (bound) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * bound);
  };
}

/** A visitor who presses the screen at coordinates, so that a press lands on whatever is on top. */
class Visitor {
  constructor(page, hasTouch, seed) {
    Object.assign(this, { page, hasTouch, below: generator(seed), view: page.locator('.scene .stage'), done: [] });
  }

  /** Presses an element, `across` of the way from its left edge to its right. */
  async press(element, across = 0.5) {
    const { x, y, width, height } = await element.evaluate((it) => {
      it.scrollIntoView({ block: 'nearest', behavior: 'instant' });
      return it.getBoundingClientRect().toJSON();
    });
    const point = [x + width * across, y + height / 2];
    await (this.hasTouch ? this.page.touchscreen.tap(...point) : this.page.mouse.click(...point));
  }

  /** Returns a random one of the elements, if there are any. */
  async pick(elements) {
    const all = await elements.filter({ visible: true }).all();
    return all[this.below(all.length)];
  }

  /** Presses a power button. Like the other faults, returns a description, or nothing if the picture offers none. */
  async power() {
    const power = await this.pick(this.view.locator('.power'));
    if (!power) return;
    const name = await power.getAttribute('aria-label');
    await this.press(power);
    return name;
  }

  async vote() {
    const vote = await this.pick(this.view.getByRole('switch', { checked: false }));
    if (!vote) return;
    const name = await vote.getAttribute('aria-label');
    await this.press(vote, 0.8);
    return name;
  }

  async message() {
    const label = await this.pick(this.view.locator('.flight:not(.is-lost)'));
    if (!label) return;
    const isCount = (await label.getAttribute('data-shared')) !== null;
    await this.press(label.locator('.pill'));
    if (isCount) {
      const list = this.page.getByRole('menu', { name: 'Which message?' });
      await list.waitFor();
      await this.press(
        await this.pick(list.getByRole('group', { name: /^(In flight|Delivered)$/ }).getByRole('menuitem')),
      );
    }

    const actions = this.page.getByRole('menu', { name: /^Message / });
    const name = await actions.getAttribute('aria-label');
    const entry = await this.pick(actions.getByRole('menuitem', { name: /^(Drop|Delay|Duplicate)$/, disabled: false }));
    const verb = await entry.textContent();
    await this.press(entry);
    await menu(this.page).waitFor({ state: 'detached' });
    return `${verb}: ${name}`;
  }

  /** Drags across a wire. A finger scrolls the page instead. */
  async drag() {
    const wire = !this.hasTouch && (await this.pick(this.view.locator('.link:not(.is-dead)')));
    const stroke = wire && (await wire.evaluate(strokeAcross));
    if (!stroke) return;

    await this.page.mouse.move(...stroke.from);
    await this.page.mouse.down();
    await this.page.mouse.move(...stroke.to, { steps: 3 });
    const words = await this.view.locator('.cut-preview p').textContent();
    await this.page.mouse.up();
    return words.startsWith('Cross a wire') ? undefined : words;
  }

  /** Cuts a process off through its menu, which a finger can do too. */
  async isolate() {
    await this.press((await this.pick(this.view.locator('.node'))).locator('.node-name'), 0.4);
    const entry = menu(this.page).getByRole('menuitem', { name: /^Isolate/ });
    const name = `${await entry.textContent()}: ${await menu(this.page).getAttribute('aria-label')}`;
    await this.press(entry);
    await this.view.locator('.wall').waitFor({ state: 'attached' });
    return name;
  }

  /** Makes one fault, of the first of the `kinds` that the picture offers. */
  async fault(kinds = [this.power, this.message, this.drag, this.vote]) {
    const first = this.below(kinds.length);
    for (const kind of [...kinds.slice(first), ...kinds.slice(0, first)]) {
      const name = await kind.call(this);
      if (!name) continue;

      this.done.push(name);
      await this.check();
      // A fault that rewinds the run shows the earlier moment first.
      await stage(this.page)
        .getByText(/^Back to /)
        .waitFor({ state: 'detached' });
      return this.check();
    }
  }

  /** Goes through at most `stops` stops, and checks each. */
  async walk(stops) {
    const end = await lastStep(this.page);
    for (let left = stops; left > 0 && this.step < end; left -= 1) {
      await this.press(button(this.page, 'Next beat'));
      await eventually(async () =>
        assert.ok((await step(this.page)) > this.step, `the run goes on after ${this.done.join('; ')}`),
      );
      await this.check();
    }
  }

  async check() {
    await settled(this.page);
    const [here, flaws, places] = await Promise.all([step(this.page), stageFlaws(this.view), cardPlaces(this.view)]);
    this.step = here;
    this.places ??= places;

    const where = `at step ${here} of ${new URL(this.page.url()).hash}, after: ${this.done.join('; ')}`;
    assert.deepEqual(flaws, [], `${flaws.join('\n')}\n${where}`);
    assert.deepEqual(
      places,
      this.places,
      `a card moved from ${this.places.join(', ')} to ${places.join(', ')} ${where}`,
    );
  }
}

/** Runs in the page. Returns a short stroke across a link that starts on the background, if there is one. */
function strokeAcross(link) {
  const REACH = 16;
  const path = link.querySelector('.link-hit');
  const origin = path.ownerSVGElement.getBoundingClientRect();

  for (const part of [0.5, 0.3, 0.7]) {
    const [a, b] = [0, 1].map((ahead) => path.getPointAtLength(path.getTotalLength() * part + ahead));
    const [from, to] = [REACH, -REACH].map((side) => [
      origin.x + a.x + (b.y - a.y) * side,
      origin.y + a.y - (b.x - a.x) * side,
    ]);
    const hit = document.elementFromPoint(...from);
    if (hit?.closest('.stage') && !hit.closest('.node, .flight, button, .wall-button')) return { from, to };
  }
}

/**
 * Declares the test of one of the `SYSTEMS` with `size` participants, on one of the `SIZES`. `SEED` selects other faults.
 * @param {Function} test
 * @param {string} system
 * @param {number} size
 * @param {string} device
 */
export function testRandomFaults(test, system, size, device) {
  const name = `${system} with N = ${size} on a ${device}`;
  test(
    `random faults cause no overlap and move no card in ${name}`,
    async ({ page, open }) => {
      await open(`#/play/${SYSTEMS[system]}@0`);
      const participants = page.getByRole('spinbutton', { name: 'Participants' });
      await participants.fill(String(size));
      await participants.press('Enter');
      await participants.blur();
      await settled(page);
      await page.keyboard.press('Home');
      await eventually(async () => assert.equal(await step(page), 0));

      const visitor = new Visitor(page, Boolean(SIZES[device].hasTouch), `${name} ${process.env.SEED ?? ''}`);
      await visitor.check();
      for (let made = 0; made < FAULTS; made += 1) {
        await visitor.walk(1 + visitor.below(MAX_GAP));
        // Every run has a wall, which the labels must avoid.
        await visitor.fault(made === 0 ? [visitor.isolate] : undefined);
      }
      await visitor.walk(Infinity);
      assert.ok((await faultChips(page).count()) > 0, `the run has a fault after: ${visitor.done.join('; ')}`);
    },
    SIZES[device],
  );
}
