# Compares the engine's kernels with each other, on a model with the properties of real ones: rows of whole
# K-quant blocks, four kinds of quantisation, and large key biases.
set(plain ${CMAKE_BINARY_DIR}/models/test/kernels-f32.gguf)
set(model ${CMAKE_BINARY_DIR}/models/test/kernels.gguf)
add_custom_command(OUTPUT ${model}
  COMMAND murmur-tiny-gguf --out ${plain} --name kernels --seed 8 --type f32 --endless
    --layers 3 --embd 256 --heads 4 --ffn 768 --attention-bias 300
  COMMAND llama-quantize --output-tensor-type q6_k --token-embedding-type q8_0
    --tensor-type attn_q=q5_0 --tensor-type attn_v=q8_0 --tensor-type ffn_down=q6_k
    ${plain} ${model} q4_k_s 1
  COMMAND ${CMAKE_COMMAND} -E rm ${plain}
  DEPENDS murmur-tiny-gguf llama-quantize
  COMMENT "Writing models/test/kernels.gguf" VERBATIM)
add_custom_target(kernels_model ALL DEPENDS ${model})
add_dependencies(kernels_model murmur)

add_test(NAME kernels
  COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/kernels_test.py ${model}
    "$<TARGET_FILE:murmur> engine")
set_tests_properties(kernels PROPERTIES LABELS engine)
murmur_test_timeout(300 kernels)

add_test(NAME attention COMMAND attention_test)
set_tests_properties(attention PROPERTIES LABELS unit SKIP_RETURN_CODE 77)
murmur_test_timeout(120 attention)
