//! The settings of a Java program that configures its clients itself. With acks=0, Kafka reports the offset -1.

use super::*;

const CLASS: &str = r#"public class App {
    public static void main(String[] args) throws Exception {
        Map<String, Object> own = Map.of("bootstrap.servers", "localhost:9092", "acks", "1", "linger.ms", 7);
        new KafkaConsumer<String, String>(own, new StringDeserializer(), new StringDeserializer()).close();
        try (var p = new KafkaProducer<String, String>(own, new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < 2; i++) {
                System.out.println(p.send(new ProducerRecord<>("t", "v")).get().offset());
                Thread.sleep(2000);
            }
        }
    }
}"#;

const FRAGMENT: &str = r#"props.put("acks", "1");
for (int i = 0; i < 2; i++) System.out.println(producer.send(new ProducerRecord<>("t", "v")).get().offset());"#;

fn read(file: &str) -> Playground {
    Playground::of(experiment::read_lesson("app", "app.toml", file).unwrap())
}

fn open(keys: &str, java: &str) -> Playground {
    read(&format!(
        "topic = [{{ name = 't' }}]\n[[client]]\nname = 'app'\nkind = 'producer'\n{keys}\njava = '''{java}'''"
    ))
}

fn setting(key: &str, value: &str) -> UserAction {
    UserAction::Setting { target: Target::Client { name: "app".into() }, key: key.into(), value: value.into() }
}

fn offsets(playground: &mut Playground) -> Vec<String> {
    playground.go_to(6_000_000);
    playground.printed("app")
}

#[test]
fn a_fixed_key_reaches_each_client_that_has_it() {
    let keys = "config = { acks = '0' }\nfixed = ['acks']";
    assert_eq!(offsets(&mut open(keys, CLASS)), ["-1", "-1"]);
    let invalid = offsets(&mut open(keys, &CLASS.replace(r#""1""#, r#""2""#)));
    assert!(invalid[0].contains("Invalid value 2 for configuration acks"), "{invalid:?}");
}

#[test]
fn the_readers_setting_replaces_that_of_the_code_also_in_a_link_and_an_export() {
    for java in [CLASS, FRAGMENT] {
        let mut playground = open("", java);
        let mut linked = open("", java);
        assert_eq!(offsets(&mut playground), ["0", "1"]);
        playground.0.apply(setting("acks", "0")).unwrap();
        assert_eq!(offsets(&mut playground), ["-1", "-1"]);
        linked.0.open_link(&playground.0.link_actions()).unwrap();
        assert_eq!(offsets(&mut linked), ["-1", "-1"]);
        assert_eq!(offsets(&mut read(&playground.0.export_toml().unwrap())), ["-1", "-1"]);
    }
}

#[test]
fn a_setting_in_mid_run_applies_from_there() {
    let mut playground = open("", CLASS);
    playground.wait(1_000);
    playground
        .0
        .apply(UserAction::Reconfigure { client: "app".into(), key: "acks".into(), value: "0".into() })
        .unwrap();
    assert_eq!(offsets(&mut playground), ["0", "-1"]);
}

#[test]
fn a_wrong_setting_is_refused_before_and_after_the_client_exists() {
    let mut playground = open("start_at = '1 s'", CLASS);
    for us in [0, 2_000_000] {
        playground.go_to(us);
        for (key, value, words) in [("acks", "2", "Invalid value 2"), ("ack", "0", "acks")] {
            let from_here = UserAction::Reconfigure { client: "app".into(), key: key.into(), value: value.into() };
            for action in [setting(key, value), from_here] {
                let refusal = playground.0.apply(action).unwrap_err().to_string();
                assert!(refusal.contains(words), "{refusal}");
            }
        }
    }
    let conflict = playground
        .0
        .apply(setting("enable.idempotence", "true"))
        .unwrap_err()
        .to_string();
    assert!(conflict.contains("Must set acks to all"), "{conflict}");
    assert_eq!(offsets(&mut playground), ["0", "1"]);
}
