# One job for each cluster. List all managers, and any workers whose tasks you want to see one by one.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: swarm
    static_configs:
      - targets: ['10.0.0.1:9323', '10.0.0.2:9323', '10.0.0.3:9323']
