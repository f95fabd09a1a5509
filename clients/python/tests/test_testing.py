import jwt
import pytest

from muster import ApiError
from muster.testing import DEV_KEY, start_node


def test_apps_share_no_rooms(servers):
    first, second = servers.node.create_app(), servers.node.create_app()
    with first.backend() as api:
        api.create_room(room="team:1")
    with second.backend() as api, pytest.raises(ApiError):
        api.history("team:1")
    assert jwt.decode(second.token(7), DEV_KEY, ["HS256"])["app"] == second.name


def test_the_settings_of_the_environment_do_not_apply(monkeypatch, tmp_path):
    monkeypatch.setenv("MUSTER_DATA", str(tmp_path))
    with start_node():
        assert list(tmp_path.iterdir()) == []


def test_a_node_that_does_not_start_says_why():
    with pytest.raises(RuntimeError, match="no-such-flag"), start_node("--no-such-flag"):
        pass
    with pytest.raises(RuntimeError, match="TEST_MUSTER_BINARY"), start_node(binary="no-such-program"):
        pass


def test_a_token_causes_no_warning(servers, recwarn):
    servers.node.create_app().token(7)
    assert not [warning for warning in recwarn if "key" in str(warning.message)]


@pytest.mark.parametrize("flags", [["--config", "{}"], ["--config={}"]])
def test_a_configuration_describes_only_the_app(tmp_path, flags):
    config = tmp_path / "muster.yaml"
    config.write_text(f"""
        data: {tmp_path}/data
        backup-location: {tmp_path}/backups
        api-key: the-key-of-the-production-backend
        jwt-key-file: {tmp_path}/only-in-production
        log-format: json
        room-defaults: ["team:send=moderators"]
    """)
    with start_node(*(flag.format(config) for flag in flags)) as node, node.create_app().backend() as api:
        api.create_room(room="team:1", members=["ann"])
        with pytest.raises(ApiError, match="PERMISSION_DENIED"):
            api.as_user("ann").with_user_rights().send("team:1", body=1)
    assert list(tmp_path.iterdir()) == [config]
