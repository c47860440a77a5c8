import { haproxyImage } from '../e2e/images/haproxy.js';
import { loadImage } from '../e2e/images/load.js';
import { withLab } from '../e2e/lab/with-lab.js';
import { PLAIN_APP, plainAppImage } from '../e2e/routes/customers.js';

/*
 * Measures how soon visitors get a changed variable: `npm run bench:variables`.
 *
 * One routed Node.js task runs on one host, with the defaults. The app's own start, from the start of its container
 * until it listens, is taken off. The machine must be idle.
 */

const ROUNDS = 5;
const AIM_S = 3;
const STACK = JSON.stringify({
  services: { web: { image: PLAIN_APP, environment: ['RELEASE', 'START_MS=0'], 'x-route': 'shop.test:8080,tls=none' } },
});

await withLab({ name: `variables-${process.pid}`, hosts: 1 }, async (lab) => {
  await lab.startSwarmd('h1');
  for (const image of [await haproxyImage(), await plainAppImage()]) await loadImage(lab, image);
  const shell = (line: string): Promise<string> => lab.must('h1', ['bash', '-ec', line]);
  const visit = `curl -sf -H 'Host: shop.test' http://${lab.address('h1')}/`;
  await shell(`swarm init --advertise-addr ${lab.address('h1')}; swarm stack env set shop RELEASE=0
    echo '${STACK}' | swarm stack deploy --resolve-image never -c - shop; until ${visit}; do sleep 0.2; done`);
  for (let round = 1; round <= ROUNDS; round++) {
    const times = await shell(`old=$(${visit}); date +%s%3N; swarm stack env set shop RELEASE=${round} >&2 &
      while new=$(${visit}); [ "\${new:-$old}" = $old ]; do sleep 0.05; done; date +%s%3N; echo $new; wait $!
      date +%s%3N -d $(docker inspect -f '{{.State.StartedAt}}' $(docker ps -lqf name=shop_web))`);
    const [began = NaN, served = NaN, listening = NaN, started = NaN] = times
      .split('\n')
      .map((ms) => Number(ms) / 1000);
    const [whole, start] = [served - began, listening - started];
    console.log(
      `served after ${whole.toFixed(2)} s, or ${(whole - start).toFixed(2)} s without the app's start (aim ${AIM_S} s)`,
    );
  }
});
