// Machines of a virtual network, each in a network namespace. Use it only inside namespaces.mjs.
import { memberNode } from '../sdk/support/murmur.mjs';
import { execute, fault } from '../sdk/support/namespaces.mjs';

const switches = ['lan', 'lan-2'];
const slowLink = 'root tbf rate 256kbit burst 4kb latency 100ms'.split(' ');

const ip = (words) => execute('ip', ...words.split(' '));

/** Creates two switches and the bridge for the test's requests. Returns false, or why it cannot. */
export function layCables() {
  execute('mount', '-t', 'tmpfs', 'none', '/run'); // `ip netns` stores names there
  for (const bridge of [...switches, 'wire']) {
    const why = fault('ip', 'link', 'add', bridge, 'type', 'bridge');
    if (why) return `this needs bridges between network namespaces (${why})`;
    ip(`link set ${bridge} addrgenmode none up`);
  }
  // A bridge without a MAC address of its own takes the lowest one of its ports. So a new machine
  // could change it, and the packets of all others to the test would be lost until the test sends
  // again. If one is the FIN of a node that stops, fetch() uses the dead connection once more.
  ip('link set wire address 02:00:0a:4e:00:fe');
  ip('address add 10.78.0.254/24 dev wire');
  return false;
}

/** Returns false if the kernel can slow links down, otherwise why it cannot. */
export function slowLinksMissing() {
  const why = fault('tc', 'qdisc', 'add', 'dev', 'lo', ...slowLink);
  if (why) return `this needs the kernel's token bucket filter (${why})`;
  execute('tc', 'qdisc', 'del', 'dev', 'lo', 'root');
  return false;
}

/**
 * A machine with an address on the first switch. Its second interface, through which the test
 * reaches the node, is named like Docker's bridge, so that nodes must not use it for other nodes.
 */
export class Machine {
  static made = 0; // each address is used once: the test's connections to the last one are kept

  constructor(t, name) {
    const number = (Machine.made += 1);
    Object.assign(this, { name, port: `to-${name}` });
    this.wire = `10.78.0.${number}`;
    ip(`netns add ${name}`);
    t.after(() => this.remove());
    ip(`-n ${name} link set lo up`);
    for (const [end, of] of [['eth0', this.port], ['docker0', `wire-${name}`]]) {
      ip(`link add ${of} type veth peer name ${end} netns ${name}`);
      ip(`link set ${of} addrgenmode none up`);
      ip(`-n ${name} link set ${end} addrgenmode none up`);
    }
    ip(`link set wire-${name} master wire`);
    ip(`-n ${name} address add ${this.wire}/24 dev docker0`);
    this.plugIn(switches[0]);
    this.getAddress(`10.77.0.${number}`);
  }

  async remove() {
    await this.node?.stop();
    for (const cable of [this.port, `wire-${this.name}`]) ip(`link del ${cable}`);
    ip(`netns del ${this.name}`);
  }

  plugIn(bridge) {
    ip(`link set ${this.port} master ${bridge}`);
  }

  /** Sets an address and the default route, as a DHCP lease does. Nothing here uses the router. */
  getAddress(address) {
    this.address = address;
    ip(`-n ${this.name} address add ${address}/24 dev eth0`);
    ip(`-n ${this.name} route add default via 10.77.0.254 dev eth0`);
  }

  loseAddress() {
    ip(`-n ${this.name} address del ${this.address}/24 dev eth0`);
  }

  /** Limits the link to 256 kbit/s in each direction, almost without a buffer. */
  slowDown() {
    execute('tc', 'qdisc', 'add', 'dev', this.port, ...slowLink);
    execute('tc', '-n', this.name, 'qdisc', 'add', 'dev', 'eth0', ...slowLink);
  }

  /** Starts `murmur up` or `murmur join TOKEN` on this machine, with default ports and address. */
  async start(t, verb, args) {
    const under = ['ip', 'netns', 'exec', this.name];
    const node = await memberNode(t, this.name, verb, ['--host', this.wire, ...args], { under });
    this.node = node;
    return node;
  }
}

/** Machines on the second switch cannot reach those on the first. */
export const part = (machines) => machines.forEach((machine) => machine.plugIn(switches[1]));
export const heal = (machines) => machines.forEach((machine) => machine.plugIn(switches[0]));
