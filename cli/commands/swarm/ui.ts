import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { hostname } from 'node:os';
import { dockerSocketOf } from '../../../engine/address.js';
import { EngineClient } from '../../../engine/client.js';
import { createLog } from '../../../lib/log.js';
import { LOOPBACK_NAMES } from '../../../web/server/http/guards.js';
import { PageServer } from '../../../web/server/http/page-server.js';
import { LocalSignIns } from '../../../web/server/local-sign-ins.js';
import { authorOf } from '../../author.js';
import { clusterClient } from '../../cluster-client.js';
import { socketPath } from '../../connect.js';
import type { AddCommand } from '../shared.js';

export const addCommand: AddCommand = (command, app) => {
  command.option('--port <port>', 'Port on 127.0.0.1', '2380').action(
    app.action<{ port: string }>(async (_, { port }) => {
      const { io } = app;
      const signIns = new LocalSignIns(io);
      const log = createLog('error', { write: (line) => io.err(line) });
      const docker = new EngineClient(`unix://${dockerSocketOf(socketPath(app.host))}`, { keepAlive: false });
      const backend = { cluster: clusterClient(app.control), docker, clock: io.clock, random: io.random, log };
      const page = await PageServer.create({
        backend,
        signIns,
        names: () => LOOPBACK_NAMES,
        host: hostname(),
        version: io.version,
      });
      const server = createServer();
      page.serveOn(server);
      await once(server.listen(Number(port), '127.0.0.1'), 'listening');
      const token = signIns.invite({ name: authorOf(io.env), role: 'operate' });
      io.out(`http://127.0.0.1:${(server.address() as AddressInfo).port}/#token=${token}\n`);
      await new Promise<void>((resolve) => io.onStop(resolve));
      page.close();
      server.close().closeAllConnections();
    }),
  );
};
