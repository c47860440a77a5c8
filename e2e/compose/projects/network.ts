import type { Project } from '../project.js';

const COUNT_INTERFACES = 'ip -o -4 address | grep -c eth';

/** Which names resolve, and what answers there. */
export const NETWORK: Project = {
  name: 'net',
  file: `services:
  client:
    <<: *usual
    command: client
    links: ['api:linked']
    environment: { VERSION: '\${VERSION}', GROUP: 224.0.0.1 }
    deploy: *h1
  api:
    <<: *usual
    command: api
    container_name: api-container
    networks: { default: { aliases: [alias, api.example.test] }, back: {} }
    sysctls: { net.ipv4.icmp_echo_ignore_broadcasts: 0 }
    deploy: *h2
  named:
    <<: *usual
    command: named
    hostname: box
    domainname: example.test
    ports: ['8080:80']
    environment: { VERSION: '\${VERSION}', INTERFACE: eth0 }
    deploy: *h3
  pool:
    <<: *usual
    command: pool
    deploy: { <<: *h3, replicas: 2, update_config: { monitor: 1ms, parallelism: 0 } }
  vault:
    <<: *usual
    command: vault
    networks: { back: { ipv4_address: 10.99.0.77 } }
    deploy: *h3
networks:
  back: { internal: true, ipam: { config: [{ subnet: 10.99.0.0/24 }] } }`,
  crashes: ['api', 'named'],
  probes: {
    client: {
      'service name': 'reach api; ask API; ask api.',
      'service name with its network': 'reach api.net_default',
      aliases: 'reach alias; reach api.example.test',
      link: 'reach linked',
      container_name: 'reach api-container',
      hostname: 'reach named >/dev/null; reach box',
      'default host name': 'reach "$(ask api hostname)"',
      'address that a server with a published port advertises': 'reach "$(ask named address)"',
      'default container name': 'reach net-named-1',
      'service in another network': 'ask vault',
      'unknown name': 'ask nowhere',
      'closed port': 'nc api 81 2>&1 </dev/null | sed "s/.*: //"',
      ping: 'ping -c 1 -W 5 api >/dev/null && echo answered',
      multicast: 'ping -c 3 -w 3 $GROUP | grep -q "bytes from" && echo answered || echo lost',
      'address that the server sees': 'is_own "$(ask api cgi-bin/caller)"',
      'addresses of two replicas': 'reach pool >/dev/null; resolve pool | wc -l',
      'replicas that answer': 'for _ in $(seq 30); do ask pool hostname; done | sort -u | wc -l',
      'address of its service name': 'reach client >/dev/null; is_own "$(resolve client)"',
      'name of its address': 'nslookup "$(hostname -i)" | sed -n "s/.*name = //p" | sed -E "s/[0-9a-z]{25}/ID/"',
      interfaces: COUNT_INTERFACES,
      MTU: 'cat /sys/class/net/eth0/mtu',
    },
    api: {
      'service in its second network': 'reach vault',
      'call of its own name': 'reach api',
      'address of its host name': 'for address in $(hostname -i); do is_own $address; done',
      interfaces: COUNT_INTERFACES,
    },
    named: { interfaces: COUNT_INTERFACES, 'full host name': 'hostname -f' },
    vault: {
      'service in the internal network': 'reach api',
      'fixed address': 'is_own 10.99.0.77',
    },
  },
};
