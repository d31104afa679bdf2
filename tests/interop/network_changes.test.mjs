// A home's network changes, and its devices find each other again without a flag.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import { binary, eventually, runProgram } from '../sdk/support/murmur.mjs';
import { enterNamespaces, execute } from '../sdk/support/namespaces.mjs';
import { Device, meet, newSwitch } from './devices.mjs';
import { layCables } from './machines.mjs';

// A member takes another one for an impostor. That a member does not accept this node for a moment
// is normal: the news of its return has not reached it yet.
const mistaken = /changed its identity|the identity of|not the one it announced|another protocol/;

const skip = (await enterNamespaces(fileURLToPath(import.meta.url))) || layCables();

/** Starts a cluster of devices on one switch, at 192.168.1.1 and the next addresses. */
async function home(t, names) {
  const lan = await newSwitch();
  const devices = [];
  for (const [i, name] of names.entries()) {
    const device = await Device.make(t, name, { eth0: [lan, `192.168.1.${i + 1}/24`] });
    await device.start(i === 0 ? ['up'] : ['join', devices[0].node.token]);
    devices.push(device);
  }
  await meet(devices, '192.168.1.');
  return devices;
}

/** Makes a laptop in a Wi-Fi, which has its default route, with a cable to a desk without one. */
async function laptopAndDesk(t) {
  const [wifi, cable] = [await newSwitch(), await newSwitch()];
  const plugs = { wlan0: [wifi, '10.7.0.2/24'], eth0: [cable, '10.9.0.2/24'] };
  const laptop = await Device.make(t, 'laptop', plugs);
  await laptop.ip('route add default via 10.7.0.1');
  return [laptop, await Device.make(t, 'desk', { eth0: [cable, '10.9.0.1/24'] })];
}

async function timed(t, work) {
  const began = performance.now();
  await work;
  t.diagnostic(`met after ${((performance.now() - began) / 1000).toFixed(1)} s`);
}

const stories = {
  async 'a device with two networks announces the one by which it joins'(t) {
    const [laptop, desk] = await laptopAndDesk(t);
    await laptop.start(['join', (await desk.start()).token]);
    assert.match(laptop.log, /reach this one at 10\.9\.0\.2 \(eth0\)/);
    await timed(t, meet([laptop, desk], '10.9.0.'));
  },

  async 'a member with two networks admits a device on the other one, and goes there'(t) {
    const [laptop, desk] = await laptopAndDesk(t);
    await laptop.start();
    await desk.joinByDigits(laptop);
    await timed(t, meet([laptop, desk], '10.9.0.'));
  },

  async 'members go on by Wi-Fi when their cable is pulled'(t) {
    const [wifi, cable] = [await newSwitch(), await newSwitch()];
    const plugs = (i) => ({ eth0: [cable, `10.9.0.${i}/24`], wlan0: [wifi, `10.7.0.${i}/24`] });
    const devices = [await Device.make(t, 'desk', plugs(1)), await Device.make(t, 'pi', plugs(2))];
    await devices[1].start(['join', (await devices[0].start()).token]);
    await meet(devices, '10.9.0.');
    await devices[1].unplug('eth0');
    await timed(t, meet(devices, '10.7.0.'));
  },

  async 'a device joins by digits in a network with IPv6 only, and follows a new prefix'(t) {
    const lan = await newSwitch();
    const desk = await Device.make(t, 'desk', { eth0: [lan, 'fd00:9::1/64'] });
    const pi = await Device.make(t, 'pi', { eth0: [lan, 'fd00:9::2/64'] });
    await desk.start();
    await pi.joinByDigits(desk);
    await meet([desk, pi], '[fd00:9::');
    await desk.setAddress('eth0', 'fd00:5::7/64');
    await pi.setAddress('eth0', 'fd00:5::8/64');
    await timed(t, meet([desk, pi], '[fd00:5::'));
  },

  async 'the test reaches a restarted node although other stories have added devices'(t) {
    const addPort = (name, mac) =>
      execute('ip', 'link', 'add', name, 'address', mac, 'master', 'wire', 'type', 'veth');
    const pi = await Device.make(t, 'pi', {});
    addPort('earlier', '00:00:00:00:00:02');
    await (await pi.start()).health();
    addPort('later', '00:00:00:00:00:01');
    await pi.node.stop();
    assert.equal((await (await pi.start()).health()).status, 'ok');
  },

  async 'a node answers alone until its address comes'(t) {
    const [desk, pi] = await home(t, ['desk', 'pi']);
    await pi.node.stop();
    await pi.setAddress('eth0');
    await pi.start();
    assert.equal((await pi.node.health()).status, 'ok');
    await pi.setAddress('eth0', '192.168.1.77/24');
    await timed(t, meet([desk, pi], '192.168.1.'));
  },

  async 'a node waits for the address of --gossip, and refuses one that is wrong'(t) {
    const [desk, pi] = await home(t, ['desk', 'pi']);
    await pi.node.stop();
    const flags = [...pi.flags, '--data', pi.data, '--gossip', '192.168.1.99'];
    const wrong = await runProgram([...pi.under, binary, 'up', ...flags]);
    assert.equal(wrong.code, 2, wrong.stderr);
    await pi.setAddress('eth0');
    await pi.start(['up'], ['--gossip', '192.168.1.99']);
    await eventually(() => /waiting for the address 192\.168\.1\.99/.test(pi.log), 'it says so');
    await pi.setAddress('eth0', '192.168.1.99/24');
    await meet([desk, pi], '192.168.1.');
  },

  async 'a device with a new address does not ask over connections from its old one'(t) {
    const [desk, pi] = await home(t, ['desk', 'pi']);
    await pi.setAddress('eth0', '192.168.1.77/24');
    await eventually(() => /now reach this one/.test(pi.log), 'it notices');
    await meet([desk, pi], '192.168.1.');
    assert.doesNotMatch(pi.log, /silence for too long/);
  },

  async 'a new router gives every running device a new address'(t) {
    const devices = await home(t, ['attic', 'cellar', 'desk', 'laptop', 'pi']);
    for (const [i, device] of devices.entries()) {
      await device.setAddress('eth0', `192.168.0.${50 + i}/24`);
    }
    await timed(t, meet(devices, '192.168.0.'));
    for (const { log } of devices) assert.doesNotMatch(log, mistaken);
  },

  async "a new router gives running devices each other's addresses"(t) {
    const devices = await home(t, ['attic', 'desk', 'pi']);
    for (const [i, device] of devices.entries()) {
      await device.setAddress('eth0', `192.168.1.${i + 2}/24`);
    }
    const hasMoved = ({ log }) => /now reach this one/.test(log);
    // The old addresses have the same prefix, and a question to one of them reaches another device.
    const knowsAll = async (device) => {
      const hosts = (await device.members()).map(({ address }) => address.split(':')[0]);
      return [2, 3, 4].every((last) => hosts.includes(`192.168.1.${last}`));
    };
    const allKnow = async () =>
      devices.every(hasMoved) && (await Promise.all(devices.map(knowsAll))).every(Boolean);
    const moved = eventually(allKnow, 'all notice it', 60_000);
    await timed(t, moved.then(() => meet(devices, '192.168.1.')));
    for (const { log } of devices) assert.doesNotMatch(log, mistaken);
  },

  async 'a new router comes while the devices are off; a neighbour stays apart'(t) {
    const devices = await home(t, ['attic', 'desk', 'pi']);
    await Promise.all(devices.map(({ node }) => node.signal('SIGKILL') ?? node.stop()));
    const lan = await newSwitch();
    const other = await Device.make(t, 'neighbour', { eth0: [lan, '192.168.0.9/24'] });
    await other.start();
    for (const [i, device] of devices.entries()) {
      await device.unplug('eth0');
      await device.plug('eth1', lan, `192.168.0.${50 + i}/24`);
    }
    await Promise.all(devices.map((device) => device.start()));
    await timed(t, meet(devices, '192.168.0.'));
    assert.deepEqual((await other.members()).map(({ name }) => name), ['neighbour']);
    assert.doesNotMatch(other.log, /attic|desk|join through/);
  },

  async 'a node on loopback neither listens nor sends on its network'(t) {
    const lan = await newSwitch();
    const desk = await Device.make(t, 'desk', { eth0: [lan, '192.168.1.1/24'] });
    const pi = await Device.make(t, 'pi', { eth0: [lan, '192.168.1.2/24'] });
    await desk.start(['up'], ['--gossip', '127.0.0.1']);
    await pi.start();
    const netOf = ({ node }, file) => readFileSync(`/proc/${node.child.pid}/net/${file}`, 'utf8');
    const sent = (device) => Number(netOf(device, 'snmp').match(/^Udp: \d+ \d+ \d+ (\d+)/m)[1]);
    await eventually(() => sent(pi) >= 3, 'a node on the network has searched it');
    assert.equal(sent(desk), 0);
    const hearsGroup = /eth0.*\n(\t.*\n)*\t+0D54FFEF/;
    assert.match(netOf(pi, 'igmp'), hearsGroup);
    assert.doesNotMatch(netOf(desk, 'igmp'), hearsGroup);
  },
};

// The stories mostly wait, so they run side by side.
test('a home network changes', { skip, concurrency: 5 }, async (t) => {
  await Promise.all(Object.entries(stories).map(([name, story]) => t.test(name, story)));
});
