#!/usr/bin/env node
// A benchctl adapter for the npm package etcd3. A copy inside your project uses that project's version.
module.paths.push(require('os').homedir() + '/.local/share/benchctl/node_modules');
const { Etcd3 } = require('etcd3');

const settings = ''; // Describe your changes to newClient here.
const clients = {};
const leases = {};

function newClient() {
  return new Etcd3({
    hosts: process.env.BENCHCTL_ENDPOINTS.split(','),
    grpcOptions: {
      'grpc.use_local_subchannel_pool': 1, // Each client has its own connections, as if it were a process.
    },
  });
}

const verbs = {
  ping() {},
  open(name) {
    clients[name] = newClient();
  },
  put(name, key, value) {
    return clients[name].put(key).value(value).exec();
  },
  get(name, key) {
    return clients[name].get(key).serializable(process.env.BENCHCTL_READS !== 'linearizable').exec();
  },
  join(name, key) {
    leases[name] = clients[name].lease(Math.ceil(process.env.BENCHCTL_SESSION_TIMEOUT_MS / 1000));
    return leases[name].put(key).value('').exec();
  },
  close(name) {
    leases[name]?.release();
    clients[name].close();
  },
};

async function answer(line) {
  const [request, verb, ...words] = line.split(' ');
  try {
    await verbs[verb](...words);
    console.log(request, 'ok');
  } catch (error) {
    console.log(request, 'error', String(error).replace(/\s+/g, ' '));
  }
}

console.log('benchctl-adapter 1 etcd3', require('etcd3/package.json').version, settings);
require('readline').createInterface({ input: process.stdin }).on('line', answer).on('close', () => process.exit(0));
