// Failures on command, for the clients of a cluster.
import { quorate } from './command.js';

export class Chaos {
  #control; // URL; undefined: no proxy stands before the cluster
  #login; // flags for the events that talk to the nodes

  constructor(control, commandConfig) {
    this.#control = control;
    this.#login = commandConfig ? ['--command-config', commandConfig] : [];
  }

  async add(rule) {
    const added = await this.#ask('add', '--for', '24h', '-o', 'json', '--', rule);
    return new Rule((...args) => this.#ask(...args), JSON.parse(added).id);
  }

  async do(event, target) {
    await this.#ask('do', ...this.#login, '--', event, target);
  }

  async clock(jump) {
    await this.#ask('clock', '--', jump);
  }

  #ask(command, ...args) {
    if (this.#control === undefined) {
      throw new Error('this cluster has no chaos proxy: start it with cluster({ chaos: true })');
    }
    return quorate('chaos', command, '--control', this.#control, ...args);
  }
}

class Rule {
  #ask;
  #id;
  #struck; // once it has ended

  constructor(ask, id) {
    this.#ask = ask;
    this.#id = id;
  }

  async struck() {
    if (this.#struck !== undefined) return this.#struck;
    const { rules } = JSON.parse(await this.#ask('list', '-o', 'json'));
    const rule = rules.find(({ id }) => id === this.#id);
    if (rule) return rule.struck;
    throw new Error(`rule ${this.#id} is not on any more, and this test did not end it`);
  }

  async remove() {
    if (this.#struck !== undefined) return;
    const struck = await this.struck();
    await this.#ask('remove', String(this.#id));
    this.#struck = struck;
  }

  [Symbol.asyncDispose ?? Symbol.for('Symbol.asyncDispose')]() {
    return this.remove();
  }
}
