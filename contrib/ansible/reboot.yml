# Reboots the hosts of Redis or Valkey one after the other. Every master leaves a host first, and the next
# host's turn comes when everything is back:
#
#   ansible-playbook -i INVENTORY reboot.yml
#
# redoubt runs where ansible-playbook does, and reads the passwords from its environment (REDISCLI_AUTH,
# REDOUBT_SENTINEL_AUTH). The host's name in the inventory, or its ansible_host, is one that its servers
# announce.
- name: Reboot the hosts of redis, one after the other
  hosts: redis
  serial: 1
  gather_facts: false
  any_errors_fatal: true
  vars:
    redoubt: redoubt
    # One member of each deployment; more of them if the first may be on the host that is away. Of a set without
    # Sentinels name every server: who is not connected is not missed otherwise.
    targets: [10.0.0.1:26379, 10.0.0.2:26379]
    # Standalone replication needs try (CONFIG REWRITE saves the new roles) or never (you correct replicaof before the
    # restart). Read "Configuration files" in docs/data-loss.md first.
    rewrite_config: ""
    rewrite_option: "{{ ['--rewrite-config', rewrite_config] if rewrite_config else [] }}"
    # How long the host may take until its servers are in sync again.
    back_within_seconds: 900
    # In a delegated task a bare ansible_host is that of localhost.
    host: "{{ hostvars[inventory_hostname].ansible_host | default(inventory_hostname) }}"
  tasks:
    - name: Look whether all is well before anything is touched
      ansible.builtin.command:
        argv: "{{ [redoubt, '--once'] + targets }}"
      delegate_to: localhost
      check_mode: false
      changed_when: false

    - name: Move every master off the host
      ansible.builtin.command:
        argv: "{{ [redoubt, '--drain', host, '--yes'] + rewrite_option + targets }}"
      delegate_to: localhost
      when: not ansible_check_mode
      register: drained
      changed_when: "'  moved: ' in drained.stdout"

    - name: Reboot it
      ansible.builtin.reboot:
      become: true

    - name: Wait until everything is back
      ansible.builtin.command:
        argv: "{{ [redoubt, '--once'] + targets }}"
      delegate_to: localhost
      register: health
      check_mode: false
      changed_when: false
      until: health.rc == 0
      delay: 5
      retries: "{{ back_within_seconds | int // 5 }}"

    # A Sentinel may take 10 s longer to recognise a restarted server. Until then, the next drain is refused.
    - name: Wait until its servers are ready
      ansible.builtin.command:
        argv: "{{ [redoubt, '--wait-ready', host, '--within', back_within_seconds | string] + targets }}"
      delegate_to: localhost
      when: not ansible_check_mode
      changed_when: false
