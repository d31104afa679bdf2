// Devices with any interfaces, each in a network namespace. Use it only inside namespaces.mjs,
// after layCables(). Each story has its own switches, so stories can run at the same time.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import {
  binary,
  eventually,
  joiningNode,
  memberNode,
  runProgram,
  scratch,
  script,
} from '../sdk/support/murmur.mjs';

const execute = promisify(execFile);
const ip = (words) => execute('ip', words.split(' '));
let made = 0;

/** The time in which members that share a network must find each other. */
export const meetingMs = 30_000;

export async function newSwitch() {
  const name = `switch-${(made += 1)}`;
  await ip(`link add ${name} type bridge mcast_snooping 0`);
  await ip(`link set ${name} addrgenmode none up`);
  return name;
}

export class Device {
  /**
   * Makes a device with the interfaces in `plugs`, for example { eth0: [aSwitch, '10.0.0.7/24'] }.
   * The address may be missing. The test reaches its node through one more interface, which is
   * named like Docker's bridge, so that nodes do not take it for a network.
   */
  static async make(t, name, plugs) {
    const device = new Device(t, name, (made += 1));
    await ip(`netns add ${device.space}`);
    await device.ip('link set lo up');
    await device.plug('docker0', 'wire', `${device.wire}/24`);
    for (const [port, [into, address]] of Object.entries(plugs)) {
      await device.plug(port, into, address);
    }
    return device;
  }

  constructor(t, name, number) {
    Object.assign(this, { t, name, space: `device-${number}`, wire: `10.78.0.${number}` });
    this.under = ['ip', 'netns', 'exec', this.space];
    this.data = scratch(t);
    const answers = script(t, `of-${name}`, [{ answer: `I am ${name}` }]);
    this.flags = ['--script', answers, '--host', this.wire];
  }

  ip(words) {
    return ip(`-n ${this.space} ${words}`);
  }

  async plug(port, into, address) {
    const cable = `${port}-${this.space.slice('device-'.length)}`;
    await ip(`link add name ${cable} type veth peer name ${port} netns ${this.space}`);
    await ip(`link set ${cable} master ${into} addrgenmode none up`);
    await this.ip(`link set ${port} up`);
    if (address) await this.setAddress(port, address);
  }

  unplug(port) {
    return ip(`link set ${port}-${this.space.slice('device-'.length)} down`);
  }

  /** Replaces the address of an interface; without one, only takes it away. */
  async setAddress(port, address) {
    await this.ip(`address flush dev ${port} scope global`);
    if (address) await this.ip(`address add ${address} dev ${port}`);
  }

  async start(verb = ['up'], more = []) {
    const { t, name, data, under } = this;
    this.node = await memberNode(t, name, verb, [...this.flags, ...more], { data, under });
    return this.node;
  }

  /** Joins by digits, which `member` admits. */
  async joinByDigits(member) {
    const { t, name, flags, under } = this;
    const joining = await joiningNode(t, name, member.name, flags, { under });
    const admit = ['admit', ...joining.digits.split(' '), '--node', member.node.url];
    const admitted = await runProgram([...member.under, binary, ...admit]);
    assert.equal(admitted.code, 0, admitted.stderr);
    this.node = await joining.confirm();
  }

  get log() {
    return this.node.log.join('');
  }

  async members() {
    return (await (await fetch(`${this.node.url}/murmur/peers`)).json()).members;
  }
}

/** Waits until every device lists all as alive at addresses with this prefix, and hears them. */
export async function meet(devices, prefix) {
  const isThere = ({ state, address }) => state === 'alive' && address.startsWith(prefix);
  const hearsAll = async (device) => {
    if ((await device.members()).filter(isThere).length < devices.length) return false;
    const { murmur } = await device.node.client.chat.completions.create({
      model: 'murmur:moa',
      messages: [{ role: 'user', content: 'Who is there?' }],
      murmur: { layers: 1, fan_out: devices.length - 1, trace: true },
    });
    const done = murmur.layers[0].proposals.filter(({ outcome }) => outcome === 'done');
    return done.length === devices.length;
  };
  const allDo = async () => {
    await new Promise((resolve) => setTimeout(resolve, 200)); // leaves the cores to the nodes
    for (const device of devices) {
      if (!(await hearsAll(device))) return false;
    }
    return true;
  };
  await eventually(allDo, `all meet at ${prefix}*`, meetingMs).catch((error) => {
    throw new Error([error.message, ...devices.map(({ log }) => log)].join('\n'));
  });
}
