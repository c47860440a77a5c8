# A notebook with one volume, and nothing about backups. `npm start` restores it after the loss of its host.
services:
  book:
    image: busybox
    pull_policy: never
    init: true
    command: sleep infinity
    network_mode: none
    volumes:
      - pages:/pages
    deploy:
      update_config:
        monitor: 1s
      placement:
        constraints: [node.labels.notes == true]

volumes:
  pages:
