import { join } from 'node:path';
import { unpacked } from '../images/debian.js';
import type { Lab } from '../lab/lab.js';
import { read, serve, writeOn, type Receiver } from './receiver.js';

const [PORT, SINK_PORT] = [9093, 9095];

/** Keeps what is posted to it, and answers each request with all of that. */
const SINK = `const bodies = [];
  require('node:http').createServer(async (request, response) => {
    if (request.method === 'POST') bodies.push(await require('node:stream/consumers').json(request));
    response.end(JSON.stringify(bodies));
  }).listen(${SINK_PORT}, '127.0.0.1');`;

interface Notification {
  status: 'firing' | 'resolved';
  commonAnnotations: { summary: string; description: string };
}

/**
 * Starts Debian's Alertmanager. Its messages are those that it passes on to people, one for each alert. The title of an
 * alert that has ended begins with "[resolved]".
 */
export async function startAlertmanager(lab: Lab, host: string): Promise<Receiver> {
  const config = {
    route: { receiver: 'sink', group_by: ['...'], group_wait: '0s', group_interval: '1s' },
    receivers: [{ name: 'sink', webhook_configs: [{ url: `http://127.0.0.1:${SINK_PORT}` }] }],
  };
  await serve(lab, host, SINK_PORT, [process.execPath, '-e', SINK]);
  const root = await unpacked(['prometheus-alertmanager']);
  const alertmanager = [
    join(root, 'usr/bin/prometheus-alertmanager'),
    `--config.file=${await writeOn(lab, host, 'alertmanager.yml', JSON.stringify(config))}`, // JSON is YAML
    ...['--storage.path=/var/lib/alertmanager', `--web.listen-address=:${PORT}`, '--cluster.listen-address='],
  ];
  // Debian's build reads its templates from /usr/share.
  const withFiles = 'mount --bind "$0/usr/share" /usr/share && exec "$@"';
  await serve(lab, host, PORT, ['unshare', '--mount', 'sh', '-c', withFiles, root, ...alertmanager]);
  return {
    args: [`http://${host}:${PORT}/api/v2/alerts`],
    async messages() {
      const notifications = JSON.parse(await read(lab, host, SINK_PORT, '/')) as Notification[];
      return notifications.map(({ status, commonAnnotations: { summary, description } }) => ({
        title: status === 'resolved' ? `[resolved] ${summary}` : summary,
        text: description,
      }));
    },
  };
}
